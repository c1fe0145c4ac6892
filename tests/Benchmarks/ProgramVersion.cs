using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks;

/// <summary>Asks a measured program for its version, which also shows that it can be run.</summary>
internal static class ProgramVersion
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The first line that the program prints for <c>--version</c>.</summary>
    /// <param name="flag">The flag that names the program, without the dashes.</param>
    /// <param name="beginning">What the line must begin with. That of <c>--etcd</c> is always checked.</param>
    /// <exception cref="OptionException">The program cannot be run, prints no version, or is not what the flag asks for.</exception>
    public static async Task<string> OfAsync(string flag, string program, string beginning = "")
    {
        using var limit = new CancellationTokenSource(Timeout);
        var arguments = ArgumentsFor(flag);
        try
        {
            var result = await Tool.RunAsync(program, arguments.Split(' '), cancellationToken: limit.Token);
            return Read(flag, program, result.ExitCode == 0 ? result.Output : "", beginning);
        }
        catch (ClusterException e)
        {
            throw new OptionException(flag, $"cannot run \"{program}\": {Reason(program) ?? e.Message}", e);
        }
        catch (OperationCanceledException e)
        {
            throw new OptionException(flag, $"\"{program} {arguments}\" does not end", e);
        }
    }

    /// <summary>Prints a line with the flag, the version and the path.</summary>
    public static async Task PrintAsync(string flag, string program, string beginning = "") =>
        Console.WriteLine($"{flag,-10}{await OfAsync(flag, program, beginning)} ({program})");

    internal static string Read(string flag, string program, string output, string beginning = "")
    {
        var version = output.Split('\n')[0].Trim();
        if (version.Length == 0) throw new OptionException(flag, $"\"{program} {ArgumentsFor(flag)}\" does not print a version");
        var expected = flag == "etcd" ? "etcd Version:" : beginning;
        return version.StartsWith(expected, StringComparison.Ordinal)
            ? version
            : throw new OptionException(flag, $"\"{program}\" is another program: its version does not begin with \"{expected}\"");
    }

    private static string ArgumentsFor(string flag) => flag == "kubectl" ? "version --client" : "--version";

    private static string? Reason(string program) => program.Contains('/') && !Path.Exists(program) ? "it does not exist" : null;
}
