using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Health.V1;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace MiniKube.Twins.Tests.Kubelet.Cluster;

/// <summary>The servers that busybox cannot be, on the bridge of the sealed cluster: a registry that never answers (5000), gRPC health
/// (5002), HTTPS with a self-signed certificate (5003) and HTTP (5004). Nothing listens on 5001.</summary>
internal sealed class ProbeTargets : IAsyncDisposable
{
    private static readonly IPAddress Bridge = IPAddress.Parse("10.89.0.1");

    private readonly TcpListener _silentRegistry = new(Bridge, 5000);
    private readonly X509Certificate2 _certificate = SelfSigned();
    private readonly WebApplication _server;

    public ProbeTargets()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRouting().AddGrpc();
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Listen(Bridge, 5002, port => port.Protocols = HttpProtocols.Http2);
            kestrel.Listen(Bridge, 5003, port => port.UseHttps(_certificate));
            kestrel.Listen(Bridge, 5004);
        });
        _server = builder.Build();
        _server.MapGrpcService<HealthService>();
        _server.MapGet("/answer", AnswerAsync);
    }

    public Task StartAsync()
    {
        _silentRegistry.Start();
        return _server.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _silentRegistry.Dispose();
        _certificate.Dispose();
    }

    /// <summary>The query chooses the <c>status</c>, the <c>location</c>, the <c>body</c>, and a <c>delay</c> in seconds.</summary>
    private static async Task AnswerAsync(HttpContext context)
    {
        var query = context.Request.Query;
        await Task.Delay(TimeSpan.FromSeconds(Number("delay", 0)), context.RequestAborted);
        context.Response.StatusCode = Number("status", 200);
        context.Response.Headers.Location = query["location"];
        await context.Response.WriteAsync(query["body"].ToString(), context.RequestAborted);

        int Number(string name, int otherwise) =>
            int.TryParse(query[name], CultureInfo.InvariantCulture, out var given) ? given : otherwise;
    }

    private static X509Certificate2 SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        return new CertificateRequest("CN=example.test", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    /// <summary>The name of the service chooses the answer.</summary>
    internal sealed class HealthService : Health.HealthBase
    {
        public override async Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context)
        {
            if (request.Service == "slow") await Task.Delay(Timeout.Infinite, context.CancellationToken);
            return request.Service switch
            {
                "" => new() { Status = HealthCheckResponse.Types.ServingStatus.Serving },
                "sick" => new() { Status = HealthCheckResponse.Types.ServingStatus.NotServing },
                "unimplemented" => throw new RpcException(new(StatusCode.Unimplemented, "no health service")),
                _ => throw new RpcException(new(StatusCode.NotFound, "unknown service")),
            };
        }
    }
}
