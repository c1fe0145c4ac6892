using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>Debian's etcd with a single member on loopback.</summary>
public sealed class EtcdProcess : IAsyncDisposable
{
    private readonly ChildProcess _process;
    private readonly TemporaryFolder _folder;

    private EtcdProcess(ChildProcess process, TemporaryFolder folder, string address)
    {
        _process = process;
        _folder = folder;
        Address = address;
        Channel = GrpcChannels.Open(address);
    }

    public string Address { get; }

    public GrpcChannel Channel { get; }

    public static Task<EtcdProcess> StartAsync() => StartAsync((_, _) => Task.CompletedTask);

    /// <param name="prepare">Called before the start with the data folder and the peer URL, for example to restore a snapshot.</param>
    /// <param name="hasUsers">Whether authentication is enabled, so that the check for its start is refused.</param>
    public static async Task<EtcdProcess> StartAsync(Func<string, string, Task> prepare, bool hasUsers = false)
    {
        var folder = new TemporaryFolder();
        var (client, peer) = ($"http://127.0.0.1:{Ports.Take()}", $"http://127.0.0.1:{Ports.Take()}");
        await prepare(folder["data"], peer);
        var flags = new StoreMember("one", folder["data"], client, peer).Flags($"one={peer}");
        // etcd hashes a password within the time limit of the request, which a busy machine can exceed.
        var process = ChildProcess.Start("etcd", [.. flags, "--bcrypt-cost=4"]);
        var etcd = new EtcdProcess(process, folder, client);
        await process.WaitUntilAsync(() => etcd.AnswersAsync(hasUsers));
        return etcd;
    }

    /// <summary>Kills the process.</summary>
    public void Kill() => _process.Kill();

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        await _process.DisposeAsync();
        _folder.Dispose();
    }

    private async Task<bool> AnswersAsync(bool hasUsers)
    {
        try
        {
            var request = new RangeRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("x") };
            await new KV.KVClient(Channel).RangeAsync(request, deadline: DateTime.UtcNow.AddSeconds(20));
            return true;
        }
        catch (RpcException e)
        {
            return hasUsers && e.StatusCode == StatusCode.InvalidArgument;
        }
    }
}
