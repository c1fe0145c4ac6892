using System.Diagnostics;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Waits;

/// <summary>Runs command lines as a user types them, in a folder of its own. The user's kubeconfig and caches stay as they are.</summary>
/// <param name="record">Gets the name of a wait and its seconds.</param>
internal sealed class Terminal(string folder, Action<string, double> record) : IDisposable
{
    private readonly string _programs = Directory.CreateDirectory($"{folder}/bin").FullName;

    public string Folder => folder;

    public ClusterPaths Cluster { get; } = new($"{folder}/state");

    /// <summary>Makes a program available under the name that users type.</summary>
    public void Install(string name, string path) => File.CreateSymbolicLink($"{_programs}/{name}", path);

    public void Write(string file, string text) => File.WriteAllText($"{folder}/{file}", text);

    public void Record(string wait, double seconds) => record(wait, seconds);

    /// <inheritdoc cref="RunAsync"/>
    public async Task<string> TimeAsync(string wait, string command)
    {
        var begin = Stopwatch.GetTimestamp();
        var output = await RunAsync(command, Scratch.Interrupted);
        record(wait, Stopwatch.GetElapsedTime(begin).TotalSeconds);
        return output;
    }

    /// <returns>What the command has printed.</returns>
    /// <exception cref="ClusterException">The command has failed.</exception>
    public async Task<string> RunAsync(string command, CancellationToken cancellationToken)
    {
        (string, string)[] environment =
        [
            ("PATH", $"{_programs}:{Environment.GetEnvironmentVariable("PATH")}"),
            ("MK_STATE", Cluster.Root),
            ("MK_LAB", $"{folder}/mk-bench-lab"),
            ("KUBECONFIG", Cluster.AdminKubeconfig),
            ("KUBECACHEDIR", $"{folder}/cache"),
        ];
        string[] arguments = ["--unset=SUDO_UID", "--unset=DOAS_USER", $"--chdir={folder}", "sh", "-ec", command];
        return (await Tool.RunAsync("env", arguments, environment: environment, cancellationToken: cancellationToken)).Require();
    }

    /// <summary>Removes the cluster, if there is one, also after an interruption.</summary>
    public Task WipeAsync() => File.Exists(Cluster.SpecFile) ? RunAsync("mk down --wipe", CancellationToken.None) : Task.CompletedTask;

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
