using System.Diagnostics;

namespace MiniKube.Testing.Local;

/// <summary>Runs a program as a client of a cluster: an operator without a pod, an answer, or a command of a scenario.</summary>
internal static class ClientProcess
{
    /// <summary>Returns the exit code. Cancelling kills it and its children, as does the end of this process.</summary>
    public static async Task<int> RunAsync(PlainSandbox sandbox, ProcessStartInfo command, string kubeconfig, Action<string> output,
        CancellationToken cancellationToken)
    {
        command.Environment["KUBECONFIG"] = kubeconfig;
        PodCommand.Unbuffer(command);

        // If the test runs in a pod, these would lead many clients to the real cluster.
        command.Environment.Remove("KUBERNETES_SERVICE_HOST");
        command.Environment.Remove("KUBERNETES_SERVICE_PORT");

        var code = await sandbox.RunAsync(command, output, cancellationToken).ConfigureAwait(false);
        if (!cancellationToken.IsCancellationRequested) output(FormattableString.Invariant($"(exit code {code})"));
        return code;
    }
}
