using System.Diagnostics;

namespace MiniKube.Testing.Exploring;

/// <summary>Runs an operator that is a program.</summary>
internal static class OperatorProcess
{
    /// <summary>A child that the program has left behind can keep its output open.</summary>
    private static readonly TimeSpan MaxOutputWait = TimeSpan.FromSeconds(5);

    /// <summary>Returns when the program has ended. Cancelling kills it and its children.</summary>
    public static async Task RunAsync(ProcessStartInfo command, string kubeconfig, Action<string> output,
        CancellationToken cancellationToken)
    {
        command.UseShellExecute = false;
        command.RedirectStandardInput = command.RedirectStandardOutput = command.RedirectStandardError = command.CreateNoWindow = true;
        command.Environment["KUBECONFIG"] = kubeconfig;

        // If the test runs in a pod, these would lead many clients to the real cluster.
        command.Environment.Remove("KUBERNETES_SERVICE_HOST");
        command.Environment.Remove("KUBERNETES_SERVICE_PORT");

        using var process = new Process { StartInfo = command, EnableRaisingEvents = true };
        var exited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        process.Exited += (_, _) => exited.TrySetResult();
        process.OutputDataReceived += Receive;
        process.ErrorDataReceived += Receive;
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        await exited.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!exited.Task.IsCompleted) process.Kill(entireProcessTree: true);
        await exited.Task;
        using var patience = new CancellationTokenSource(MaxOutputWait);
        await process.WaitForExitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!cancellationToken.IsCancellationRequested) output(FormattableString.Invariant($"(exit code {process.ExitCode})"));

        void Receive(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is not null) output(line.Data);
        }
    }
}
