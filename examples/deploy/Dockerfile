FROM node:24-slim
WORKDIR /app
# The whole folder comes first, because package-lock.json names the tarballs in it.
COPY . .
RUN npm ci --omit=dev && mkdir /data && chown node /data
USER 1000
CMD ["node", "src/main.ts"]
