using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk exec POD [-c CONTAINER] [-it] -- COMMAND</c>; its exit code is the command's.</summary>
public static class ExecCommand
{
    public static Command Build()
    {
        var all = Words.Argument("POD", "POD or TYPE/NAME, then -- COMMAND [args...]");
        var container = new Option<string?>("--container", "-c") { Description = "container name" };
        var stdin = new Option<bool>("--stdin", "-i") { Description = "pass stdin to the container" };
        var tty = new Option<bool>("--tty", "-t") { Description = "stdin is a TTY" };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only print the output of the command" };
        var command = new Command("exec", "Execute a command in a container") { all, container, stdin, tty, quiet };
        return new Connection().Verb(command, async (session, arguments, cancellation) =>
        {
            var words = Words.Of(arguments, all);
            if (words.Before.Count == 0) throw new CommandException("pod, type/name or --filename must be specified");
            if (words.Before.Count > 1)
                throw Words.Mistake(arguments, "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead");
            if (words.After.Count == 0) throw new CommandException("you must specify at least one command for the container");
            var target = await PodFinder.FindAsync(session, words.Before[0], cancellation);
            if (target.IsTerminal)
                throw new CommandException($"cannot exec into a container in a completed pod; current phase is {target.Phase}");
            var chosen = PodFinder.Container(target, arguments.GetValue(container));
            var terminal = arguments.GetValue(tty) && !Console.IsInputRedirected;
            if (arguments.GetValue(tty) && !terminal && !arguments.GetValue(quiet))
                await Console.Error.WriteLineAsync("Unable to use a TTY - input is not a terminal or the right kind of file",
                    CancellationToken.None);
            List<string> query = [$"container={Uri.EscapeDataString(chosen)}", "stdout=true", terminal ? "tty=true" : "stderr=true"];
            if (arguments.GetValue(stdin)) query.Add("stdin=true");
            query.AddRange(words.After.Select(w => "command=" + Uri.EscapeDataString(w)));
            var path = $"{ApiPath.Of<Pod>(session.Namespace, target.Name, "exec")}?{string.Join('&', query)}";
            using var raw = terminal && arguments.GetValue(stdin) ? RawTerminal.Enter() : null;
            return await RemoteCommand.RunAsync(session, path, arguments.GetValue(stdin), terminal, raw, cancellation);
        });
    }
}
