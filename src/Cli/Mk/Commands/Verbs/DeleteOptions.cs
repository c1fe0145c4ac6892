using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>The flags that <c>delete</c> and <c>replace --force</c> share.</summary>
internal sealed class DeleteOptions
{
    private readonly ModeOption _cascade =
        new("--cascade", "what happens to the dependents: background, foreground or orphan", "background", "foreground", "orphan");

    public Option<long?> GracePeriod { get; } =
        new("--grace-period") { Description = "period of time in seconds given to the pod to terminate gracefully (-1 uses its own)" };

    public DurationOption Timeout { get; } = new("--timeout", "length of time to wait before giving up, such as 60s (0s waits forever)");

    /// <summary>The line for a deleted object.</summary>
    public static string Outcome(ObjectAddress address, bool isForced) =>
        $"{address.Type.Named("").TrimEnd('/')} \"{address.Name}\" {(isForced ? "force " : "")}deleted"
        + (address.Type.Namespaced ? $" from {address.Namespace} namespace" : "");

    public Command AddTo(Command command)
    {
        foreach (var option in (ReadOnlySpan<Option>)[_cascade, GracePeriod, Timeout]) command.Options.Add(option);
        return command;
    }

    /// <summary>A grace period of 0 becomes 1, because 0 kills the containers without warning.</summary>
    /// <exception cref="CommandException"><c>--cascade</c> has an unknown value.</exception>
    public async Task<Deletion> ReadAsync(ParseResult arguments)
    {
        var given = _cascade.Read(arguments);
        var mode = given switch { null or "true" => "background", "false" => "orphan", _ => given };
        if (!_cascade.Modes.Contains(mode))
            throw new CommandException($"invalid cascade value ({mode}). Must be \"background\", \"foreground\", or \"orphan\"");
        if (given is "true" or "false")
        {
            await Console.Error.WriteLineAsync(
                $"warning: --cascade={arguments.GetValue(_cascade)} is deprecated (boolean value) and can be replaced with --cascade={mode}.");
        }

        var seconds = arguments.GetValue(GracePeriod) ?? -1;
        return new Deletion { Propagation = char.ToUpperInvariant(mode[0]) + mode[1..], GracePeriod = seconds == 0 ? 1 : seconds };
    }
}
