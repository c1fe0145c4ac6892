using System.Diagnostics;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Local;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>A scenario or a check that is a line for the shell.</summary>
internal sealed record UserCommand(string Line) : IScenarioStep
{
    private const int MaxLinesInErrors = 30;

    public string Description => $"run {Line}";

    /// <param name="text">A line for the shell, or the path of an executable file, which needs neither quotes nor <c>./</c>.</param>
    /// <exception cref="CommandException">It is empty, or begins with a script that cannot run.</exception>
    public static UserCommand Of(string text, string flag)
    {
        if (string.IsNullOrWhiteSpace(text)) throw new CommandException($"{flag} must not be empty");
        var file = ProgramFile.Runnable(text);
        if ((file ?? ProgramFile.Runnable(text.TrimStart().Split(' ')[0])) is { } script && ProgramFile.HasWindowsLineEndings(script))
            throw new CommandException($"{flag}: the script {script} has Windows line endings (CRLF); convert them to LF");
        return new(file is null ? text : Installation.Quote(text.Contains('/') ? text : $"./{text}"));
    }

    public Task RunAsync(TestCluster cluster, CancellationToken cancellationToken) =>
        RunAsync(cluster.KubeconfigPath, cluster.SearchRun is { } run ? run.AddOutput : null, cancellationToken);

    /// <summary>What the command leaves running is killed. Cancelling kills all of it.</summary>
    /// <param name="kubeconfig">Caches go into its folder, which is deleted with the cluster.</param>
    /// <exception cref="TestClusterException">The command fails. The first line is the same in each run that fails like this.</exception>
    public async Task RunAsync(string kubeconfig, Action<string>? output, CancellationToken cancellationToken)
    {
        var last = new LastLines(MaxLinesInErrors);
        await using var sandbox = new PlainSandbox();
        var code = await ClientProcess.RunAsync(sandbox, Describe(kubeconfig), kubeconfig, line =>
        {
            output?.Invoke(line);
            last.Add(line);
        }, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (code != 0) throw new TestClusterException(last.Below($"`{Line}` fails:"));
    }

    private ProcessStartInfo Describe(string kubeconfig)
    {
        var folder = Path.GetDirectoryName(kubeconfig)!;
        return new ProcessStartInfo("/bin/sh", ["-c", $"exec </dev/null 2>&1; {Line}"])
        {
            Environment =
            {
                ["KUBECACHEDIR"] = Path.Combine(folder, "kube-cache"),
                ["GOTMPDIR"] = folder,
                // Otherwise `go test` may print the result of an earlier run, and envtest would start a cluster of its own.
                ["GOFLAGS"] = $"{Environment.GetEnvironmentVariable("GOFLAGS")} -count=1".Trim(),
                ["USE_EXISTING_CLUSTER"] = "true",
            },
        };
    }
}
