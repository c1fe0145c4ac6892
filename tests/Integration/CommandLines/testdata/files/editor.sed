s/tier: front/tier: edited/
s/"tier": "front"/"tier": "edited"/
