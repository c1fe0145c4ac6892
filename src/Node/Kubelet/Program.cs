using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;
using MiniKube.Node.Kubelet.Composition;
using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Node.Kubelet;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<KubeletOptions>("mk-kubelet", args, "MK_KUBELET");
        if (flags.Options is not { } options) return flags.Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        try
        {
            builder.Services.AddKubelet(options);
        }
        catch (FlagException e)
        {
            await Console.Error.WriteLineAsync($"Error: {e.Message}");
            return 1;
        }

        using var logs = ComponentLogging.CreateFactory("kubelet", options.Logging.Verbosity, options.Logging.Format);
        return await builder.RunAsProcessAsync("mk-kubelet", logs);
    }
}
