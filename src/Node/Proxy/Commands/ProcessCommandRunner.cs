using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Starts real processes in this process's own network namespace. A cancelled run is killed.</summary>
public sealed class ProcessCommandRunner : ICommandRunner
{
    public async Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken)
    {
        using var process = Start(program, arguments);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            var error = process.StandardError.ReadToEndAsync(cancellationToken);
            await WriteInputAsync(process, input, cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return new CommandResult(process.ExitCode, await output, await error);
        }
        catch (OperationCanceledException)
        {
            if (!process.HasExited) process.Kill();
            throw;
        }
    }

    private static async Task WriteInputAsync(Process process, string? input, CancellationToken cancellationToken)
    {
        try
        {
            if (input is not null) await process.StandardInput.WriteAsync(input.AsMemory(), cancellationToken);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program ended before it read everything; its exit code and its words say why.
        }
    }

    internal static Process Start(string program, IReadOnlyList<string> arguments)
    {
        var info = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            Environment = { ["HOME"] = "/dev/null" }, // an interactive nft would save its history there
        };
        foreach (var argument in arguments) info.ArgumentList.Add(argument);
        try
        {
            return Programs.Start(info);
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"{program}: {e.Message}");
        }
    }
}
