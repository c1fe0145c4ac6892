using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.Node.Agent;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<AgentOptions>("mk-agent", args, "MK_AGENT");
        if (flags.Options is not { } options) return flags.Report();

        Environment.SetEnvironmentVariable("PATH", LocalMachine.SearchPath(Environment.GetEnvironmentVariable("PATH")));
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAgent(options);
        return await builder.RunAsProcessAsync("mk-agent", options.Logging);
    }
}
