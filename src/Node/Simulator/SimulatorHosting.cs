using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Running;

namespace MiniKube.Node.Simulator;

/// <summary>Adds simulated nodes to a host.</summary>
public static class SimulatorHosting
{
    /// <param name="control">For a host that steers the simulator, or waits for it. It serves one simulator.</param>
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddSimulator(this IServiceCollection services, SimulatorOptions options,
        SimulatorControl? control = null)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent((logs, stop) => SimulatorProcess.RunAsync(options, control ?? new SimulatorControl(), logs, stop));
    }
}
