using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Integration.Tests.Store;

/// <summary>A single member as a process on loopback, without TLS. It can be stopped and restarted with the same data.</summary>
public sealed class OurMember : IAsyncDisposable
{
    private readonly string[] _extra;
    private ChildProcess? _process;

    public OurMember(string dataFolder, params string[] extra)
    {
        DataFolder = dataFolder;
        _extra = extra;
        Channel = GrpcChannels.Open(Address);
    }

    public static string Binary => TestedPrograms.PathOf("mk-store");

    public string DataFolder { get; }

    public string Address { get; } = $"http://127.0.0.1:{Ports.Take()}";

    public string Peer { get; } = $"http://127.0.0.1:{Ports.Take()}";

    public GrpcChannel Channel { get; }

    public KV.KVClient Kv => new(Channel);

    public Maintenance.MaintenanceClient Maintenance => new(Channel);

    public ChildProcess Process => _process!;

    /// <summary>The flags that identify the member. A restore needs them as well.</summary>
    public string[] Identity =>
        ["--name=one", $"--data-dir={DataFolder}", $"--initial-cluster=one={Peer}", $"--initial-advertise-peer-urls={Peer}"];

    /// <summary>The flags for the addresses it listens on.</summary>
    public string[] Listening => [$"--listen-peer-urls={Peer}", $"--listen-client-urls={Address}", .. _extra];

    /// <param name="more">More flags. If they contain a name, they replace <see cref="Identity"/>.</param>
    public async Task StartAsync(params string[] more)
    {
        var identity = more.Any(f => f.StartsWith("--name=", StringComparison.Ordinal)) ? [] : Identity;
        _process = ChildProcess.Start(Binary, [.. identity, .. Listening, .. more]);
        await _process.WaitUntilAsync(() => AnswersAsync(hasUsers: false));
    }

    /// <summary>Starts a member that has authentication enabled.</summary>
    public async Task StartWithUsersAsync()
    {
        _process = ChildProcess.Start(Binary, [.. Identity, .. Listening]);
        await _process.WaitUntilAsync(() => AnswersAsync(hasUsers: true));
    }

    /// <summary>Kills the process.</summary>
    public async Task KillAsync()
    {
        await _process!.DisposeAsync();
        _process = null;
    }

    public Task PutAsync(string key, string value) =>
        Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) }).ResponseAsync;

    /// <summary>Retries like a client if the leader changes.</summary>
    public Task PutUntilDoneAsync(string key, string value) => _process!.WaitUntilAsync(async () =>
    {
        try
        {
            await PutAsync(key, value);
            return true;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return false;
        }
    });

    public async Task<RangeResponse> GetAsync(string key, long revision = 0) =>
        await Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8(key), Revision = revision });

    /// <summary>The output of etcdctl, which must succeed.</summary>
    public async Task<string> EtcdctlAsync(params string[] arguments) =>
        (await Etcdctl.RunAsync([$"--endpoints={Address}", .. arguments])).Require();

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        if (_process is not null) await _process.DisposeAsync();
    }

    private async Task<bool> AnswersAsync(bool hasUsers)
    {
        try
        {
            await Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("x") }, deadline: DateTime.UtcNow.AddSeconds(20));
            return true;
        }
        catch (RpcException e)
        {
            return hasUsers && e.StatusCode == StatusCode.InvalidArgument;
        }
    }
}
