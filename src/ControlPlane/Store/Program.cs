using Microsoft.Extensions.Hosting;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.ControlPlane.Store.Operations;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store;

public static class Program
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        // The S3 client gets its credentials and region from --backup-s3-config, and must not ask a cloud's metadata service for them.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        // Commands block on files and in libraries. Those that a member starts have inherited its setting.
        Environment.SetEnvironmentVariable(InlineCompletions, null);
        if (OfflineCommands.Find(args) is { } command) return await command;
        // A member continues after socket operations on the thread that polls the sockets, so that a put needs two thread switches less.
        // Its code must not block after it has awaited a socket or a pipe.
        Environment.SetEnvironmentVariable(InlineCompletions, "1");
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
