using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.ApiServer;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Integration.Tests.Answers;

internal sealed record Exchange(Request Request, JsonNode Answer);

/// <summary>Requests with the answers of a kube-apiserver. The requests are kept too, so that a change of our schemas does not make the
/// recording useless.</summary>
internal sealed record Recording(string Version, List<Exchange> Exchanges)
{
    /// <summary>The name of the recording in which the server emulates the previous release.</summary>
    public const string Emulated = "emulated";

    private const string Generated = "recording";
    private const string Issuer = "https://kubernetes.default.svc";

    /// <summary>The value of <c>--emulated-version</c>.</summary>
    public string Release { get; init; } = KubernetesVersion.Release;

    public static string Folder { get; } = Path.GetFullPath($"{AppContext.BaseDirectory}/../../../../tests/Integration/Answers/testdata");

    public static Recording Read(string name = Generated)
    {
        using var file = new BrotliStream(File.OpenRead($"{Folder}/{name}.json.br"), CompressionMode.Decompress);
        return JsonSerializer.Deserialize<Recording>(file)!;
    }

    public void Write(string name = Generated)
    {
        using var file = new BrotliStream(File.Create($"{Folder}/{name}.json.br"), new BrotliCompressionOptions { Quality = 9 });
        JsonSerializer.Serialize(file, this);
    }

    /// <param name="peer">The path of a kube-apiserver.</param>
    public static async Task<Recording> RecordAsync(string peer, List<Request> requests, string release = KubernetesVersion.Release)
    {
        using var folder = new TemporaryFolder();
        var certificates = new ApiCertificates(folder);
        PemFiles.WriteRsaKeyPair(folder["sa.key"], folder["sa.pub"]);
        int port = Ports.Take();
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using var server = ChildProcess.Start(peer,
        [
            "--bind-address=127.0.0.1", "--advertise-address=10.9.8.7", $"--secure-port={port}", $"--etcd-servers={etcd.Address}",
            "--authorization-mode=Node,RBAC", "--service-cluster-ip-range=10.96.0.0/16", "--allow-privileged",
            $"--emulated-version={release}",
            $"--tls-cert-file={folder["server.crt"]}", $"--tls-private-key-file={folder["server.key"]}",
            $"--client-ca-file={folder["ca.crt"]}", $"--service-account-issuer={Issuer}",
            $"--service-account-key-file={folder["sa.pub"]}", $"--service-account-signing-key-file={folder["sa.key"]}",
        ]);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = certificates.ClientOptions });
        http.BaseAddress = new Uri($"https://127.0.0.1:{port}");
        await server.WaitUntilAsync(() => RunningApiServer.IsReadyAsync(http));
        string version = (string)JsonNode.Parse(await http.GetStringAsync("/version"))!["gitVersion"]!;
        return new Recording(version, await Conversation.RunAsync(http, requests)) { Release = release };
    }

    /// <summary>Sends the requests to a new API server of ours.</summary>
    public async Task<List<Difference>> ReplayAsync()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address, o => o with { EmulatedVersion = Release });
        List<Exchange> ours = await Conversation.RunAsync(server.Http, Exchanges.Select(e => e.Request));
        return [.. Exchanges.Zip(ours, (theirs, our) => Difference.Between(theirs, our.Answer)).OfType<Difference>()];
    }
}
