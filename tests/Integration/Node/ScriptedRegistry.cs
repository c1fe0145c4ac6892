using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;

namespace MiniKube.Integration.Tests.Node;

/// <summary>A registry that sends whatever a test tells it to. The repository <c>private</c> requires credentials.</summary>
internal sealed class ScriptedRegistry(WebApplication app) : IAsyncDisposable
{
    private static readonly ConcurrentDictionary<string, bool> UsedAddresses = new(StringComparer.Ordinal);

    public ConcurrentDictionary<string, RequestDelegate> Routes { get; } = new(StringComparer.Ordinal);

    /// <summary>The <c>Authorization</c> headers of all requests.</summary>
    public ConcurrentBag<string> Authorizations { get; } = [];

    public string Address => new Uri(app.Urls.First()).Authority;

    /// <summary>Each registry gets a new address, because tests that share a node must not find each other's images.</summary>
    /// <param name="certificate">Null for plain HTTP.</param>
    public static async Task<ScriptedRegistry> StartAsync(X509Certificate2? certificate = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0, listener =>
        {
            if (certificate is not null) listener.UseHttps(certificate);
        }));
        var app = builder.Build();
        var registry = new ScriptedRegistry(app);
        app.Run(registry.RespondAsync);
        await app.StartAsync();
        if (UsedAddresses.TryAdd(registry.Address, true)) return registry;
        await registry.DisposeAsync();
        return await StartAsync(certificate);
    }

    /// <summary>Returns an archive that no other test has.</summary>
    public static byte[] NewLayer() => LayerOf(($"{Guid.NewGuid()}", new byte[600_000]));

    public static byte[] LayerOf(params (string Name, byte[] Content)[] files)
    {
        using var archive = new MemoryStream();
        using var writer = new TarWriter(archive);
        foreach (var (name, content) in files)
        {
            var data = new MemoryStream(content);
            writer.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = data, Mode = UnixFileMode.UserExecute });
        }
        return archive.ToArray();
    }

    public static byte[] Gzip(byte[] content)
    {
        using var output = new MemoryStream();
        using (var gzip = new GZipStream(output, CompressionLevel.Fastest)) gzip.Write(content);
        return output.ToArray();
    }

    public static string PathOf(string repository, byte[] layer) => $"/v2/{repository}/blobs/{Digests.Of(Gzip(layer))}";

    public static RequestDelegate Sending(byte[] content) => http =>
    {
        (http.Response.ContentType, http.Response.ContentLength) = (ImageManifest.MediaType, content.Length);
        return http.Response.Body.WriteAsync(content).AsTask();
    };

    /// <param name="moreConfig">Fields for the configuration, each after a comma.</param>
    /// <returns>The name of the image.</returns>
    public string Publish(string repository, byte[][] layers, string moreConfig = "", Func<byte[], byte[]>? compress = null)
    {
        var diffIds = JsonSerializer.Serialize(layers.Select(layer => Digests.Of(layer)));
        var config = Encoding.UTF8.GetBytes($$"""{"os":"linux","rootfs":{"type":"layers","diff_ids":{{diffIds}}}{{moreConfig}}}""");
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new
        {
            schemaVersion = 2,
            config = Blob("application/vnd.oci.image.config.v1+json", config),
            layers = layers.Select(compress ?? Gzip).Select(layer => Blob(ImageManifest.LayerType + "+gzip", layer)),
        });
        Routes[$"/v2/{repository}/manifests/1"] = Routes[$"/v2/{repository}/manifests/{Digests.Of(manifest)}"] = Sending(manifest);
        return $"{Address}/{repository}:1";

        object Blob(string mediaType, byte[] content)
        {
            Routes[$"/v2/{repository}/blobs/{Digests.Of(content)}"] = Sending(content);
            return new { mediaType, digest = Digests.Of(content), size = content.Length };
        }
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private Task RespondAsync(HttpContext http)
    {
        if (http.Request.Headers.Authorization.Count > 0) Authorizations.Add(http.Request.Headers.Authorization.ToString());
        if (http.Request.Path.StartsWithSegments("/v2/private", StringComparison.Ordinal) && http.Request.Headers.Authorization.Count == 0)
            (http.Response.StatusCode, http.Response.Headers.WWWAuthenticate) = (401, "Basic realm=\"test\"");
        else if (Routes.TryGetValue(http.Request.Path.Value!, out var route)) return route(http);
        else http.Response.StatusCode = 404;
        return Task.CompletedTask;
    }
}
