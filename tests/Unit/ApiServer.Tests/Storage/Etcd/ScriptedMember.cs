using System.Net;
using Etcdserverpb;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace MiniKube.ApiServer.Tests.Storage.Etcd;

/// <summary>A member of the store whose process, disk and leader a test controls.</summary>
internal sealed class ScriptedMember : KV.KVBase, IAsyncDisposable
{
    public const long Revision = 7;

    private readonly WebApplication _app;
    private int _probes;
    private int _writes;

    public ScriptedMember()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(this).AddRouting().AddGrpc();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _app = builder.Build();
        _app.UseRouting();
        _app.MapGrpcService<ScriptedMember>();
    }

    public string Address => _app.Urls.First();

    /// <summary>The member answers no call before this task completes.</summary>
    public Task Process { get; set; } = Task.CompletedTask;

    /// <summary>The member answers no write before this task completes.</summary>
    public Task Disk { get; set; } = Task.CompletedTask;

    public bool HasLeader { get; set; } = true;

    public int Probes => Volatile.Read(ref _probes);

    public int Writes => Volatile.Read(ref _writes);

    public Task StartAsync() => _app.StartAsync(CancellationToken.None);

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        await AcceptAsync(context);
        if (request.Serializable)
        {
            Interlocked.Increment(ref _probes);
        }

        return new RangeResponse { Header = new ResponseHeader { Revision = Revision } };
    }

    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        Interlocked.Increment(ref _writes);
        await AcceptAsync(context);
        await Disk.WaitAsync(context.CancellationToken);
        return new TxnResponse { Succeeded = true, Header = new ResponseHeader { Revision = Revision } };
    }

    private async Task AcceptAsync(ServerCallContext context)
    {
        await Process.WaitAsync(context.CancellationToken);
        if (!HasLeader)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "etcdserver: no leader"));
        }
    }
}
