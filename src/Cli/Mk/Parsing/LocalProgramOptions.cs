using System.CommandLine;
using MiniKube.Testing;
using MiniKube.Testing.Local;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>The options of the commands that run a local program in the place of a workload.</summary>
/// <param name="hostNetworkHelp">The help of <c>--host-network</c>, whose default depends on the command.</param>
internal sealed class LocalProgramOptions(
    string hostNetworkHelp = "let the program use this machine's network, not one of its own; runs then take turns")
{
    private readonly Option<string?> _namespace = new("--namespace", "-n") { Description = "namespace of the workload", HelpName = "NAME" };
    private readonly Option<string?> _container =
        new("--container", "-c") { Description = "the container that the program replaces, if the pod has several", HelpName = "NAME" };
    private readonly Option<string[]> _environment =
        new("--env") { Description = "set a variable for the program, in place of the pod's; can be repeated", HelpName = "NAME=VALUE" };
    private readonly Option<bool> _podArguments =
        new("--pod-args") { Description = "add the container's arguments to those of the program", DefaultValueFactory = _ => true };
    private readonly Option<string[]> _answers = new("--answer")
    {
        Description = "send the program's connections to [service/|pod/]NAME[.NAMESPACE]:PORT to a shell command that listens on "
            + "127.0.0.1:$PORT; * in NAME stands for any text; can be repeated",
        HelpName = "NAME:PORT=COMMAND",
    };

    /// <summary>Its value is null if it is not given.</summary>
    public Option<bool?> HostNetwork { get; } = new("--host-network") { Description = hostNetworkHelp };

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_namespace, _container, _environment, _podArguments, _answers, HostNetwork])
            command.Options.Add(option);
    }

    /// <param name="words">The words after <c>--</c>.</param>
    /// <exception cref="CommandException">The program cannot be run, or a variable or an answer is malformed.</exception>
    public LocalProgram Read(ParseResult result, string? workload, IReadOnlyList<string> words)
    {
        // Even the check of --answer starts the host, to find out whether this system has namespaces.
        TestingHost.UseInstalled();
        if (words is [] or ["", ..]) throw Words.Mistake(result, "name the program after --, as in `-- bin/manager`");
        var program = new LocalProgram(words[0], [.. words.Skip(1)])
        {
            Workload = workload,
            Namespace = result.GetValue(_namespace),
            Container = result.GetValue(_container),
            Environment = Variables(result.GetValue(_environment) ?? []),
            UsePodArguments = result.GetValue(_podArguments),
            HostNetwork = result.GetValue(HostNetwork) ?? false,
            Answers = [.. (result.GetValue(_answers) ?? []).Select(Answer)],
            IsFromCommandLine = true,
        };
        try
        {
            ProgramFile.Find(program);
            return LocalPod.WhyNoAnswers(program) is { } reason ? throw new CommandException(reason) : program;
        }
        catch (TestClusterException e)
        {
            throw new CommandException(e.Message);
        }
    }

    private static LocalAnswer Answer(string text)
    {
        var parts = text.Split('=', 2);
        if (AnswerTarget.Parse(parts[0]) is null) throw new CommandException($"--answer: \"{parts[0]}\" is not {AnswerTarget.Form}");
        return parts is [var target, var command] && !string.IsNullOrWhiteSpace(command)
            ? new LocalAnswer(target, command)
            : throw new CommandException($"--answer: the command is missing; write '{parts[0]}=COMMAND'");
    }

    private static Dictionary<string, string> Variables(string[] pairs)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in pairs)
        {
            if (pair.Split('=', 2) is not [[_, ..] name, var value]) throw new CommandException($"--env: \"{pair}\" is not NAME=VALUE");
            variables[name] = value;
        }

        return variables;
    }
}
