using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Node.Agent;

/// <summary>Adds the agent of a machine to a host.</summary>
public static class AgentHosting
{
    public static IServiceCollection AddAgent(this IServiceCollection services, AgentOptions options) =>
        services.AddComponent((logs, stop) => AgentProcess.RunAsync(options, logs, TimeProvider.System, stop));
}
