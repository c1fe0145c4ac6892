using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Starts real processes in this process's own network namespace. A cancelled run is killed.</summary>
public sealed class ProcessCommandRunner : ICommandRunner
{
    public uint? NftablesGeneration => RulesetGeneration.Read();

    public async Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken)
    {
        try
        {
            var result = await Programs.RunAsync(Describe(program, arguments), input, cancellationToken);
            return new CommandResult(result.ExitCode, result.Output, result.Error);
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"{program}: {e.Message}");
        }
    }

    internal static Process Start(string program, IReadOnlyList<string> arguments)
    {
        try
        {
            return Programs.Start(Describe(program, arguments));
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"{program}: {e.Message}");
        }
    }

    private static ProcessStartInfo Describe(string program, IReadOnlyList<string> arguments) => new(program, arguments)
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        Environment = { ["HOME"] = "/dev/null" }, // an interactive nft would save its history there
    };
}
