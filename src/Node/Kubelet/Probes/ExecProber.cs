using System.Text;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Formats;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>Probes by a command in the container: exit code 0 is well.</summary>
public sealed class ExecProber(IContainerCommands commands) : IProber
{
    public const int MaxOutput = IContainerCommands.MaxOutput;

    /// <summary>References in the command are expanded with the literal values of the container's variables, as in Kubernetes.</summary>
    public async Task<ProbeOutcome> ProbeAsync(ProbeTarget target, Probe probe, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var variable in target.Container.Env ?? []) values[variable.Name] = variable.Value ?? "";
        var command = new List<string>();
        var length = 0;
        foreach (var argument in probe.Exec?.Command ?? [])
        {
            command.Add(VariableExpansion.Expand(argument, values.GetValueOrDefault));
            length += command[^1].Length - argument.Length;
            if (length > VariableExpansion.MaxLength) return ProbeOutcome.Unknown("the expansion of variable references is too long");
        }
        return await RunAsync(target.Pod, target.ContainerId, command, timeout, cancellationToken);
    }

    /// <summary>Also serves lifecycle hooks.</summary>
    public async Task<ProbeOutcome> RunAsync(Pod pod, string containerId, IReadOnlyList<string> command, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        try
        {
            var response = await commands.RunAsync(pod, containerId, command, timeout, cancellationToken);
            var output = Beginning(response.Stdout.Span) + Beginning(response.Stderr.Span);
            if (output.Length > MaxOutput) output = output[..MaxOutput];
            if (response.ExitCode == 0) return ProbeOutcome.Success(output);
            var error = $"command '{string.Join(' ', command)}' exited with {response.ExitCode}: {Beginning(response.Stderr.Span)}";
            return ProbeOutcome.Failure(output) with { ExitError = error };
        }
        catch (TimeoutException)
        {
            return ProbeOutcome.Failure(
                $"command timed out: {GoText.Quote(string.Join(' ', command))} timed out after {GoDuration.Format(timeout)}");
        }
        catch (RuntimeException e)
        {
            return ProbeOutcome.Unknown(e.Message);
        }
    }

    private static string Beginning(ReadOnlySpan<byte> output) => Encoding.UTF8.GetString(output[..Math.Min(output.Length, MaxOutput)]);
}
