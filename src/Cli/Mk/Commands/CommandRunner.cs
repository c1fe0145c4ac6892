using System.CommandLine;
using System.ComponentModel;
using System.Net.WebSockets;
using System.Security.Cryptography;
using MiniKube.Cli.Mk.Commands.Completion;
using MiniKube.Cli.Mk.Commands.Handover;
using MiniKube.Cli.Mk.Help;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Portability;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>Runs a command line, and prints errors without a stack trace.</summary>
public static class CommandRunner
{
    public static async Task<int> RunAsync(RootCommand root, string[] args)
    {
        var failure = 1;
        try
        {
            if (args is [CompletionCommand.Request, .. var typed]) return await CompletionCommand.AnswerAsync(root, typed);
            failure = FailureCode(root, args);
            return await Kubectl.TryRunAsync(root, args) ?? await InvokeAsync(root, args);
        }
        catch (CommandLineException e)
        {
            return await FailAsync(failure, e.Message);
        }
        catch (Exception e)
            when (e is CommandException or ClusterException or KubeConfigException or IOException or UnauthorizedAccessException
                or Win32Exception or CryptographicException or WebSocketException or PatchException)
        {
            return await FailAsync(failure, "error: " + Installation.Hint(e.Message));
        }
        catch (StatusException e)
        {
            return await FailAsync(failure, ErrorText.Of(e));
        }
        catch (HttpRequestException e)
        {
            return await FailAsync(failure, "Unable to connect to the server: " + ConnectionFailure.CauseOf(e).Message);
        }
        catch (OperationCanceledException)
        {
            return 130;
        }
        catch (OutputClosedException)
        {
            return 141; // as if ended by SIGPIPE
        }
    }

    private static int FailureCode(RootCommand root, string[] args)
    {
        try
        {
            return CommandLine.CommandOf(root, args) is CommandWithFailureCode command ? command.FailureCode : 1;
        }
        catch (CommandLineException)
        {
            return 1; // kubectl may have the command
        }
    }

    /// <summary>Not async, so that <see cref="Installation.OmitSudo"/> also applies to the errors that the caller prints.</summary>
    private static Task<int> InvokeAsync(RootCommand root, string[] args)
    {
        var parsed = Parse(root, args);
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = parsed.CommandResult.Command is RepairingCommand or CommandWithFailureCode { CleansUp: true }
                ? RepairingCommand.Limit
                : TimeSpan.FromSeconds(5),
        };
        Admission.Admit(parsed, args, Environment.IsPrivilegedProcess);
        return parsed.InvokeAsync(configuration);
    }

    /// <exception cref="CommandLineException">The command line has a mistake, and does not ask for help.</exception>
    internal static ParseResult Parse(RootCommand root, string[] args)
    {
        if (args is [] && root is GroupedCommands groups) throw new CommandLineException(HelpPrinter.Overview(groups));
        var parsed = ParseWords(root, args);
        var config = parsed.Action is HelpPrinter ? null : parsed.CommandResult.Command.Options.OfType<ConfigOption>().FirstOrDefault();
        return config?.ReadWords(parsed) is [_, ..] words ? ParseWords(root, [.. words, .. args]) : parsed;
    }

    private static ParseResult ParseWords(RootCommand root, string[] args)
    {
        // A word that begins with @ is text, not the name of a file with more words.
        var parsed = root.Parse(CommandLine.Normalize(root, args), new ParserConfiguration { ResponseFileTokenReplacer = null });
        return parsed is { Errors: [var first, ..], Action: not HelpPrinter }
            ? throw Words.Mistake(parsed, ParseErrors.Describe(parsed, first))
            : parsed;
    }

    private static async Task<int> FailAsync(int exitCode, string text)
    {
        await Console.Error.WriteLineAsync(text);
        return exitCode;
    }
}
