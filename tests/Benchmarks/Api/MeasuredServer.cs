using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Benchmarks.Api;

/// <summary>An API server process, ours or the original with the same flags, and an ordinary HTTP/2 client of its administrator.</summary>
internal sealed class MeasuredServer(string program, int port, string folder, IEnumerable<string> stores) : IAsyncDisposable
{
    public const string Json = "application/json";
    public const string Protobuf = "application/vnd.kubernetes.protobuf";

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);

    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        EnableMultipleHttp2Connections = true,
        InitialHttp2StreamWindowSize = 1 << 20,
        SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
    })
    {
        BaseAddress = new Uri($"https://127.0.0.1:{port}"),
    };

    private Process? _process;

    public IReadOnlyList<string> MoreFlags { get; init; } = [];

    public double ResidentMegabytes
    {
        get
        {
            _process!.Refresh();
            return _process.WorkingSet64 / (1024.0 * 1024);
        }
    }

    public TimeSpan ProcessorTime
    {
        get
        {
            _process?.Refresh();
            return _process?.TotalProcessorTime ?? TimeSpan.Zero;
        }
    }

    /// <summary>Ends the process if it runs, and starts another one.</summary>
    /// <param name="paths">They must be served, too.</param>
    /// <returns>The seconds until it is ready.</returns>
    public Task<double> StartAsync(params string[] paths) => StartWithAsync(() => { }, paths);

    /// <summary>As <see cref="StartAsync"/>, and starts the store at the same moment.</summary>
    public async Task<double> StartWithAsync(Action startStore, params string[] paths)
    {
        await StopAsync();
        var info = new ProcessStartInfo(program, Flags()) { RedirectStandardError = true, RedirectStandardOutput = true };
        var clock = Stopwatch.StartNew();
        startStore();
        _process = Scratch.Start(info);
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
        foreach (var path in paths.Prepend("/readyz")) await WaitAsync(path);
        return clock.Elapsed.TotalSeconds;
    }

    public async Task WaitAsync(string path)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < StartLimit && !_process!.HasExited; await PauseAsync(clock))
        {
            try
            {
                await SendAsync(HttpMethod.Get, path);
                return;
            }
            catch (HttpRequestException)
            {
                // Not yet.
            }
        }

        throw new TimeoutException($"{program} does not serve {path}");
    }

    /// <summary>Pauses for 2% of the time so far, so that a fast start is timed closely and a slow one is not disturbed.</summary>
    private static Task PauseAsync(Stopwatch clock) => Task.Delay((int)Math.Clamp(clock.ElapsedMilliseconds / 50, 4, 20));

    /// <summary>Reads the whole response, and returns its beginning.</summary>
    /// <exception cref="HttpRequestException">The request was refused.</exception>
    public async Task<string> SendAsync(HttpMethod method, string path, string? body = null)
    {
        var type = new MediaTypeHeaderValue(method == HttpMethod.Patch ? "application/merge-patch+json" : Json);
        using var response = await OpenAsync(method, path, body is null ? null : new StringContent(body, type));
        await using var content = await response.Content.ReadAsStreamAsync();
        var head = new byte[512];
        var length = await content.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false);
        await content.CopyToAsync(Stream.Null);
        return System.Text.Encoding.UTF8.GetString(head, 0, length);
    }

    /// <param name="protobuf">Whether to ask for protobuf, with the header of a Go client.</param>
    /// <param name="gzip">Whether to ask for compression. The caller decompresses the content.</param>
    /// <exception cref="HttpRequestException">The request was refused.</exception>
    /// <exception cref="InvalidDataException">The response has another type or encoding.</exception>
    public async Task<HttpResponseMessage> OpenAsync(
        HttpMethod method, string path, HttpContent? body = null, bool protobuf = false, bool gzip = false, bool table = false)
    {
        using var request = new HttpRequestMessage(method, path)
        {
            Version = HttpVersion.Version20,
            Headers = { Authorization = new AuthenticationHeaderValue("Bearer", _token) },
            Content = body,
        };
        if (protobuf) request.Headers.TryAddWithoutValidation("Accept", $"{Protobuf},{Json}");
        if (table) request.Headers.TryAddWithoutValidation("Accept", $"{Json};as=Table;v=v1;g=meta.k8s.io");
        if (gzip) request.Headers.TryAddWithoutValidation("Accept-Encoding", "gzip");
        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var headers = response.Content.Headers;
        if (response.IsSuccessStatusCode && (!protobuf || headers.ContentType?.MediaType == Protobuf)
            && (!gzip || headers.ContentEncoding.Contains("gzip")))
            return response;
        using (response)
        {
            var problem = $"{program} answered {method} {path} with {(int)response.StatusCode}, {headers.ContentType}";
            throw response.IsSuccessStatusCode
                ? new InvalidDataException($"{problem}, which is not the requested type or encoding")
                : new HttpRequestException(problem);
        }
    }

    public void WriteKubeconfig(string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        PemFiles.WritePrivate(file, $$"""
            clusters: [{name: measured, cluster: {server: "https://127.0.0.1:{{port}}", insecure-skip-tls-verify: true} }]
            users: [{name: admin, user: {token: "{{_token}}"} }]
            contexts: [{name: measured, context: {cluster: measured, user: admin} }]
            current-context: measured
            """);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
    }

    public async Task StopAsync()
    {
        using var process = _process;
        process?.Kill();
        await (process?.WaitForExitAsync() ?? Task.CompletedTask);
        _process = null;
    }

    private string[] Flags()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=benchmark", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        if (!File.Exists($"{folder}/sa.key")) PemFiles.WriteRsaKeyPair($"{folder}/sa.key", $"{folder}/sa.pub");
        return
        [
            "--bind-address=127.0.0.1", "--advertise-address=192.0.2.1", $"--secure-port={port}",
            $"--etcd-servers={string.Join(',', stores)}", "--authorization-mode=Node,RBAC", "--service-cluster-ip-range=10.96.0.0/16",
            $"--tls-cert-file={Write("server.crt", certificate.ExportCertificatePem())}",
            $"--tls-private-key-file={Write("server.key", key.ExportECPrivateKeyPem())}",
            $"--token-auth-file={Write("tokens.csv", $"{_token},admin,1,system:masters\n")}",
            $"--service-account-key-file={folder}/sa.pub", $"--service-account-signing-key-file={folder}/sa.key",
            "--service-account-issuer=https://benchmark", .. MoreFlags,
        ];

        string Write(string name, string text)
        {
            PemFiles.WritePrivate($"{folder}/{name}", text);
            return $"{folder}/{name}";
        }
    }
}
