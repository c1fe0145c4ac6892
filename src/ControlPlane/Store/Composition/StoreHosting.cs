using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.Store.Composition;

/// <summary>Adds a member of the store to a host.</summary>
public static class StoreHosting
{
    /// <param name="afterReplay">Called when the replay of the log has become garbage, so that the process can collect it.</param>
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddStore(this IServiceCollection services, StoreOptions options, Action? afterReplay = null)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent(options.Tracing,
            (logs, stop) => MemberHost.RunAsync(options, logs, TimeProvider.System, afterReplay, stop));
    }
}
