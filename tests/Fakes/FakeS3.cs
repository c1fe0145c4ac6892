using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MiniKube.Fakes;

/// <summary>An S3 server with the bucket <c>bucket</c>. It checks the key's id and the hash of uploads, but not the signature, and lists
/// in small pages. Like a bucket with Object Lock, it requires <c>Content-MD5</c>.</summary>
public sealed class FakeS3 : IAsyncDisposable
{
    public const string KeyId = "test-key-id";
    public const string Secret = "test-secret-never-shown";

    private const string Root = "/bucket/";
    private const int PageSize = 4;

    private static readonly XNamespace Xmlns = "http://s3.amazonaws.com/doc/2006-03-01/";

    private readonly WebApplication _app;

    private FakeS3(X509Certificate2? certificate)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => _ = certificate is null ? listen : listen.UseHttps(certificate)));
        _app = builder.Build();
        _app.Run(HandleAsync);
    }

    public string Endpoint => _app.Urls.Single();

    public ConcurrentDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>Keys that cannot be written.</summary>
    public Predicate<string> Refuses { get; set; } = _ => false;

    /// <summary>How long a listing or an error follows its headers.</summary>
    public TimeSpan XmlDelay { get; set; }

    /// <summary>What it reports for every object.</summary>
    public DateTimeOffset ModifiedAt { get; set; } = TimeProvider.System.GetUtcNow();

    public static async Task<FakeS3> StartAsync(X509Certificate2? certificate = null)
    {
        var server = new FakeS3(certificate);
        await server._app.StartAsync();
        return server;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [SuppressMessage("Security", "CA5351", Justification = "The protocol uses MD5.")]
    private async Task HandleAsync(HttpContext http)
    {
        var (request, path) = (http.Request, http.Request.Path.Value!);
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        var key = path.Length > Root.Length ? path[Root.Length..] : "";
        var error = !$"{request.Headers.Authorization}".Contains($"Credential={KeyId}/", StringComparison.Ordinal) ? "InvalidAccessKeyId"
            : !(path + "/").StartsWith(Root, StringComparison.Ordinal) ? "NoSuchBucket"
            : request.Method == "GET" && key.Length > 0 && !Objects.ContainsKey(key) ? "NoSuchKey"
            : request.Method != "PUT" ? null
            : Refuses(key) ? "AccessDenied"
            : request.Headers["x-amz-content-sha256"] != Convert.ToHexStringLower(SHA256.HashData(body.ToArray())) ? "BadDigest"
            : request.Headers.ContentMD5 != Convert.ToBase64String(MD5.HashData(body.ToArray())) ? "InvalidRequest"
            : null;
        if (error is not null)
        {
            http.Response.StatusCode = error.StartsWith("NoSuch", StringComparison.Ordinal) ? 404 : 403;
            await WriteXmlAsync(http, $"<Error><Code>{error}</Code><Message>refused</Message></Error>");
        }
        else if (request.Method == "PUT") Objects[key] = body.ToArray();
        else if (request.Method == "DELETE") Objects.TryRemove(key, out _);
        else if (key.Length > 0) await http.Response.Body.WriteAsync(Objects[key]);
        else await WriteXmlAsync(http, List($"{request.Query["prefix"]}", $"{request.Query["continuation-token"]}").ToString());
    }

    private async Task WriteXmlAsync(HttpContext http, string xml)
    {
        await http.Response.Body.FlushAsync(http.RequestAborted);
        await Task.Delay(XmlDelay, http.RequestAborted);
        await http.Response.WriteAsync(xml, http.RequestAborted);
    }

    private XElement List(string prefix, string after)
    {
        var rest = Objects.Where(o => o.Key.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(o.Key, after) > 0)
            .OrderBy(o => o.Key, StringComparer.Ordinal).ToList();
        return new XElement(Xmlns + "ListBucketResult",
            new XElement(Xmlns + "IsTruncated", rest.Count > PageSize),
            rest.Count > PageSize ? new XElement(Xmlns + "NextContinuationToken", rest[PageSize - 1].Key) : null,
            rest.Take(PageSize).Select(o => new XElement(Xmlns + "Contents", new XElement(Xmlns + "Key", o.Key),
                new XElement(Xmlns + "Size", o.Value.Length), new XElement(Xmlns + "LastModified", ModifiedAt.UtcDateTime))));
    }
}
