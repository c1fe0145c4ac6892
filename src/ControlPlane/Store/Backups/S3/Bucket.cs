using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.Store.Backups.S3;

internal sealed record BucketObject(string Name, long Size, DateTimeOffset ModifiedAt);

/// <summary>
/// The objects directly below a prefix of an S3 bucket. Every failure is an <see cref="IOException"/> that names the object and the
/// server's reason. Only commands use it: a running member never loads the S3 library.
/// </summary>
internal sealed class Bucket : IDisposable
{
    private const string DefaultRegion = "us-east-1";

    /// <summary>The library reads an upload once for its hash, and reports no progress meanwhile. This allows for a slow disk.</summary>
    private const int MinHashedBytesPerSecond = 1 << 20;

    /// <summary>How long a request may go without progress, including the time to connect.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(2);

    private readonly AmazonS3Client _client;

    /// <exception cref="InvalidDataException">The authority is not a certificate.</exception>
    public Bucket(BucketAddress address, BucketSettings settings)
    {
        Address = address;
        var config = new AmazonS3Config
        {
            HttpClientFactory = new Connections(Authorities(settings)),
            MaxErrorRetry = 2,
            // Many S3-compatible servers do not know Amazon's newer checksums. The signature covers the SHA-256 of the content.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        var region = settings.Region ?? DefaultRegion;
        if (settings.Endpoint is null) config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        else (config.ServiceURL, config.AuthenticationRegion, config.ForcePathStyle) = (settings.Endpoint, region, true);
        _client = new AmazonS3Client(string.IsNullOrEmpty(settings.SessionToken)
            ? new BasicAWSCredentials(settings.AccessKeyId, settings.SecretAccessKey)
            : new SessionAWSCredentials(settings.AccessKeyId, settings.SecretAccessKey, settings.SessionToken), config);
    }

    public BucketAddress Address { get; }

    public async Task<IReadOnlyList<BucketObject>> ListAsync(CancellationToken cancellationToken)
    {
        List<BucketObject> objects = [];
        var request = new ListObjectsV2Request { BucketName = Address.Bucket, Prefix = Address.Prefix, Delimiter = "/" };
        do
        {
            await RequestAsync("list", "", async limit =>
            {
                var page = await _client.ListObjectsV2Async(request, limit.Token);
                objects.AddRange(
                    from found in page.S3Objects ?? []
                    where found.Key.StartsWith(Address.Prefix, StringComparison.Ordinal)
                    let name = found.Key[Address.Prefix.Length..]
                    where !name.Contains('/')
                    select new BucketObject(name, found.Size ?? 0, (found.LastModified ?? DateTime.UnixEpoch).ToUniversalTime()));
                request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
            }, cancellationToken);
        }
        while (request.ContinuationToken is not null);
        return objects;
    }

    /// <summary>The object appears only when it is complete.</summary>
    [SuppressMessage("Security", "CA5351", Justification = "A bucket with Object Lock refuses an upload without Content-MD5.")]
    public Task PutAsync(string name, Stream content, CancellationToken cancellationToken) => RequestAsync("write", name, async limit =>
    {
        var start = content.Position;
        var timeToHash = MaxSilence + TimeSpan.FromSeconds(content.Length / MinHashedBytesPerSecond);
        limit.CancelAfter(timeToHash);
        var digest = await MD5.HashDataAsync(content, limit.Token);
        content.Position = start;
        limit.CancelAfter(timeToHash);
        var request = new PutObjectRequest
        {
            BucketName = Address.Bucket,
            Key = Address.Prefix + name,
            InputStream = content,
            ContentType = "application/octet-stream",
            MD5Digest = Convert.ToBase64String(digest),
            AutoCloseStream = false,
            UseChunkEncoding = false,
        };
        request.StreamTransferProgress += (_, _) => Extend(limit);
        await _client.PutObjectAsync(request, limit.Token);
    }, cancellationToken);

    public Task GetAsync(string name, Stream target, CancellationToken cancellationToken) => RequestAsync("read", name, async limit =>
    {
        using var response = await _client.GetObjectAsync(Address.Bucket, Address.Prefix + name, limit.Token);
        var buffer = new byte[64 << 10];
        while (await response.ResponseStream.ReadAsync(buffer, limit.Token) is > 0 and var read)
        {
            await target.WriteAsync(buffer.AsMemory(0, read), limit.Token);
            Extend(limit);
        }
    }, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        RequestAsync("delete", name, limit => _client.DeleteObjectAsync(Address.Bucket, Address.Prefix + name, limit.Token),
            cancellationToken);

    public void Dispose() => _client.Dispose();

    private async Task RequestAsync(string verb, string name, Func<CancellationTokenSource, Task> request,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Extend(limit);
        try
        {
            await request(limit);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // The library has no common type for its errors, and passes on those of HTTP, TLS and XML.
            var message = $"cannot {verb} {Address}/{name}: {Reason(e).ReplaceLineEndings(" ")}";
            throw e is AmazonServiceException { StatusCode: HttpStatusCode.NotFound }
                ? new FileNotFoundException(message, e)
                : new IOException(message, e);
        }
    }

    private static void Extend(CancellationTokenSource limit)
    {
        try
        {
            limit.CancelAfter(MaxSilence);
        }
        catch (ObjectDisposedException)
        {
            // The library reports progress on another thread, which may run after the request has ended.
        }
    }

    private static string Reason(Exception e) => e switch
    {
        OperationCanceledException or TimeoutException => "the server does not respond",
        AmazonServiceException { ErrorCode.Length: > 0 } refusal => $"{refusal.ErrorCode}: {refusal.Message}",
        HttpRequestException { HttpRequestError: not HttpRequestError.SecureConnectionError } => e.Message,
        _ => e.GetBaseException().Message,
    };

    private static X509Certificate2Collection? Authorities(BucketSettings settings)
    {
        if (settings.CertificateAuthority is null) return null;
        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPem(settings.CertificateAuthority);
        }
        catch (CryptographicException)
        {
            authorities.Clear();
        }

        return authorities.Count > 0 ? authorities : throw new InvalidDataException("the S3 server's authority is not a PEM certificate");
    }

    /// <summary>
    /// Receives every reply but an object's content before the library sees it. The library parses listings and errors with synchronous
    /// reads, which block a thread and cannot be cancelled.
    /// </summary>
    private sealed class WholeReplies(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        private const int MaxBytes = 64 << 20;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var isListing = request.RequestUri!.Query.Contains("list-type=", StringComparison.Ordinal);
            var isObject = request.Method == HttpMethod.Get && !isListing && response.IsSuccessStatusCode;
            if (!isObject)
            {
                await response.Content.LoadIntoBufferAsync(MaxBytes, cancellationToken);
            }

            return response;
        }
    }

    private sealed class Connections(X509Certificate2Collection? authorities) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new WholeReplies(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            Proxy = EnvironmentProxy.OfProcess,
            ConnectCallback = HttpConnections.ConnectAsync,
            SslOptions = ClientTls.Options(authorities is null ? null : () => authorities, null),
        }))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => true;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }
}
