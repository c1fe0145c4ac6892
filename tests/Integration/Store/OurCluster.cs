using System.Globalization;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Integration.Tests.Store;

/// <summary>Three mk-store processes with mutual TLS everywhere, and the certificates to talk to them.</summary>
public sealed class OurCluster : IStoreUnderTest
{
    private const int Members = 3;

    private readonly TemporaryFolder _folder = new();
    private readonly ChildProcess?[] _processes = new ChildProcess?[Members];
    private readonly GrpcChannel?[] _channels = new GrpcChannel?[Members];
    private readonly StoreMember[] _members;

    public OurCluster() =>
        _members = [.. Enumerable.Range(0,
            Members).Select(
                i => new StoreMember($"m{i}", _folder[$"data{i}"], $"https://127.0.0.1:{Ports.Take()}",
                    $"https://127.0.0.1:{Ports.Take()}"))];

    public GrpcChannel Channel => ChannelOf(0);

    public string Address => AddressOf(0);

    public string Endpoints => string.Join(',', Enumerable.Range(0, Members).Select(AddressOf));

    /// <summary>What etcdctl needs to reach the members.</summary>
    public string[] EtcdctlFlags => [$"--cacert={_folder["ca.crt"]}", $"--cert={_folder["client.crt"]}", $"--key={_folder["client.key"]}"];

    public string CertificateFolder => _folder.Path;

    public GrpcChannel ChannelOf(int member) => _channels[member]!;

    public string AddressOf(int member) => _members[member].ClientUrl;

    public async ValueTask InitializeAsync()
    {
        StoreCertificates.Make(_folder);
        var trust = PemFiles.LoadBundle(_folder["ca.crt"]);
        var certificate = PemFiles.LoadCertificate(_folder["client.crt"], _folder["client.key"]);
        for (var i = 0; i < Members; i++)
        {
            _channels[i] = GrpcChannels.Open(AddressOf(i), new ChannelSettings { Tls = ClientTls.Options(() => trust, () => certificate) });
        }

        await HealAsync();
    }

    /// <summary>Starts the members that were killed or never started, and waits until each takes writes.</summary>
    public async Task HealAsync()
    {
        for (var i = 0; i < Members; i++)
        {
            if (_processes[i] is null) Start(i);
        }

        for (var i = 0; i < Members; i++) await WaitUntilWritableAsync(i);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var channel in _channels) channel?.Dispose();
        foreach (var process in _processes)
        {
            if (process is not null) await process.DisposeAsync();
        }

        _folder.Dispose();
    }

    /// <param name="electionTimeout">In milliseconds. The default is long enough that a slow machine does not lose the leader.</param>
    public void Start(int member, string electionTimeout = "1500") =>
        _processes[member] = ChildProcess.Start(Binary, [.. Flags(member), "--election-timeout", electionTimeout]);

    /// <summary>Kills a member.</summary>
    public async Task KillAsync(int member)
    {
        await _processes[member]!.DisposeAsync();
        _processes[member] = null;
    }

    public async Task<int> LeaderAsync()
    {
        var alive = Array.FindIndex(_processes, p => p is not null);
        var status = await new Maintenance.MaintenanceClient(ChannelOf(alive)).StatusAsync(new StatusRequest());
        var members = await new Cluster.ClusterClient(ChannelOf(alive)).MemberListAsync(new MemberListRequest());
        return int.Parse(members.Members.Single(m => m.ID == status.Leader).Name.AsSpan(1), CultureInfo.InvariantCulture);
    }

    public Task WaitUntilWritableAsync(int member)
    {
        var kv = new KV.KVClient(ChannelOf(member));
        return WaitUntilAsync(member,
            () => kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("ready") },
                deadline: DateTime.UtcNow.AddSeconds(5)).ResponseAsync);
    }

    /// <summary>Repeats a call until the member responds.</summary>
    public Task WaitUntilAsync(int member, Func<Task> call) => _processes[member]!.WaitUntilAsync(async () =>
    {
        try
        {
            await call();
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    });

    /// <summary>Whether the members' data or logs contain these bytes.</summary>
    public bool FilesContain(byte[] bytes) =>
        _processes.Any(p => p?.Output.Contains(System.Text.Encoding.UTF8.GetString(bytes), StringComparison.Ordinal) ?? false)
        || Directory.EnumerateFiles(_folder.Path, "*", SearchOption.AllDirectories).Where(f => Path.GetFileName(f) != "lock")
            .Any(f => File.ReadAllBytes(f).AsSpan().IndexOf(bytes) >= 0);

    /// <summary>Runs another command of mk-store, such as a restore.</summary>
    public Task<ToolResult> RunBinaryAsync(IEnumerable<string> arguments) => Tool.RunAsync(Binary, arguments);

    private static string Binary => TestedPrograms.PathOf("mk-store");

    private string[] Flags(int member) =>
    [
        .. _members[member].Flags(StoreMember.InitialCluster(_members)),
        "--cert-file", _folder["server.crt"], "--key-file", _folder["server.key"], "--client-cert-auth", "--trusted-ca-file",
        _folder["ca.crt"],
        "--heartbeat-interval", "150",
        "--peer-cert-file", _folder["server.crt"], "--peer-key-file", _folder["server.key"], "--peer-client-cert-auth",
        "--peer-trusted-ca-file", _folder["ca.crt"], "--bcrypt-cost", "4",
    ];
}
