using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Verbs.Creating;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Running;

/// <summary><c>mk run NAME --image=IMAGE</c>: creates a pod, and optionally attaches to it and removes it afterwards.</summary>
internal sealed class RunCommand(TimeProvider time)
{
    private readonly Argument<string[]> _words = Words.Argument("NAME", "name of the pod, and optionally -- [COMMAND] [args...]");
    private readonly PodFlags _pod = new();
    private readonly WriteFlags _write = new("kubectl-run");
    private readonly Overrides _overrides = new();
    private readonly Option<bool> _expose = new("--expose") { Description = "also create a ClusterIP service; requires --port" };
    private readonly Option<bool> _attach = new("--attach") { Description = "wait for the pod and attach to it (default: with --stdin)" };
    private readonly Option<bool> _remove = new("--rm") { Description = "delete the pod after the attached session has ended" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "only print the output of the container" };
    private readonly DurationOption _timeout = new("--pod-running-timeout", "how long to wait for the pod to run", "1m");

    private static ResourceType Pods => BuiltInResources.Of<Pod>();

    private static ResourceType Services => BuiltInResources.Of<Service>();

    public static Command Build(TimeProvider time)
    {
        var run = new RunCommand(time);
        var command = run._pod.AddTo(new Command("run", "Run a particular image on the cluster") { run._words });
        foreach (var option in (ReadOnlySpan<Option>)[run._expose, run._attach, run._remove, run._quiet, run._timeout]) command.Add(option);
        return run._write.Verb(run._overrides.AddTo(command), run.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var words = Words.Of(arguments, _words);
        var item = _overrides.Apply(arguments, _pod.Build(arguments, words), Pods);
        var attaches = arguments.GetResult(_attach) is { Implicit: false } ? arguments.GetValue(_attach) : arguments.GetValue(_pod.Stdin);
        var timeout = _timeout.Read(arguments);
        if (Mistake(arguments, attaches, timeout) is { } mistake) throw new CommandException(mistake);

        var outcome = "created" + _write.DryRun.Suffix(arguments);
        var pod = await _write.CreateAsync(session, arguments, Pods, item, cancellationToken);
        List<(ResourceType Type, JsonObject Item)> created = [(Pods, pod)];
        try
        {
            var failures = new Failures();
            if (arguments.GetValue(_expose))
            {
                await failures.TryAsync(async () =>
                {
                    var service = _pod.Service(arguments, words.Before[0]);
                    created.Add((Services, await _write.CreateAsync(session, arguments, Services, service, cancellationToken)));
                });
            }

            var exitCode = await failures.ReportAsync();
            if (!attaches)
            {
                foreach (var (type, made) in created) await _write.PrintAsync(arguments, type, made, outcome);
                return exitCode;
            }

            var attachment = new Attachment(session, ApiJson.FromDocument<Pod>(pod), timeout, time)
            {
                HasInput = arguments.GetValue(_pod.Stdin),
                IsQuiet = arguments.GetValue(_quiet),
            };
            await attachment.RunAsync(cancellationToken);
            return Math.Max(exitCode, arguments.GetValue(_pod.LeaveStdinOpen) ? 0 : await attachment.ExitCodeAsync(cancellationToken));
        }
        finally
        {
            if (arguments.GetValue(_remove)) await RemoveAsync(session, created, arguments.GetValue(_quiet));
        }
    }

    private string? Mistake(ParseResult arguments, bool attaches, TimeSpan timeout)
    {
        if (timeout <= TimeSpan.Zero) return "--pod-running-timeout must be higher than zero";
        if (arguments.GetValue(_expose) && string.IsNullOrEmpty(arguments.GetValue(_pod.Port)))
            return "--port must be set when exposing a service";
        if (arguments.GetValue(_remove) && !attaches) return "--rm should only be used for attached containers";
        return attaches && _write.DryRun.Suffix(arguments).Length > 0
            ? "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)"
            : null;
    }

    /// <summary>Also runs after Ctrl+C.</summary>
    private static async Task RemoveAsync(ApiSession session, List<(ResourceType Type, JsonObject Item)> created, bool isQuiet)
    {
        foreach (var (type, item) in created)
        {
            var name = (string)item["metadata"]!["name"]!;
            try
            {
                await new Deletion().SendAsync(session, new ObjectAddress(type, session.Namespace, name), CancellationToken.None);
                if (!isQuiet) await Console.Out.WriteLineAsync($"{type.Singular} \"{name}\" deleted from {session.Namespace} namespace");
            }
            catch (StatusException e) when (e.IsNotFound)
            {
                // Someone else has deleted it.
            }
        }
    }
}
