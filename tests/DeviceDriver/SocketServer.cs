using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MiniKube.DeviceDriver;

/// <summary>Serves gRPC on a Unix socket.</summary>
internal static class SocketServer
{
    /// <summary>Replaces the socket of an earlier process. The caller starts the server.</summary>
    public static WebApplication Create<T>(string file, T service) where T : class
    {
        File.Delete(file);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.ListenUnixSocket(file, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddRouting().AddSingleton(service).AddGrpc(o => o.EnableDetailedErrors = true);
        var server = builder.Build();
        server.MapGrpcService<T>();
        return server;
    }
}
