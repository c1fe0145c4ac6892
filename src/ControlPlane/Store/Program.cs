using Microsoft.Extensions.Hosting;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.ControlPlane.Store.Operations;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        // Continue after socket operations on the thread that polls the sockets: nothing here blocks it, and a put needs two thread
        // switches less.
        Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");
        // The S3 client gets its credentials and region from --backup-s3-config, and must not ask a cloud's metadata service for them.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        if (OfflineCommands.Find(args) is { } command) return await command;
        var bound = StoreFlags.Bind(args);
        if (bound.Options is not { } options) return bound.Report();
        if (options.Validate() is { } wrong)
        {
            Console.Error.WriteLine($"Error: {wrong}");
            return 1;
        }

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddStore(options,
            () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true));
        return await builder.RunAsProcessAsync("mk-store", options.Logging);
    }
}
