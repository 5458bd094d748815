size: 3
nodeSelector: null
