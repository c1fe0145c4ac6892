using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Runs <c>mk-testing-host rehearse</c>, which has the scheduler and the controllers. It never gets a kubeconfig.</summary>
internal static class RehearsalHost
{
    /// <param name="lines">The objects of the copy, and then the changes.</param>
    /// <exception cref="CommandException">The host has refused the input, or cannot judge it.</exception>
    /// <exception cref="IOException">The host has ended too early.</exception>
    public static async IAsyncEnumerable<RehearsalMessage> RunAsync(RehearsalRequest request, IEnumerable<string> lines,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var program = ProgramForm.Current.Sibling("mk-testing-host");
        if (!File.Exists(program)) throw new CommandException($"{program} is missing from this installation");
        using var host = Programs.Start(new ProcessStartInfo(program, ["rehearse"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        var errors = host.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            await SendAsync(host.StandardInput, lines.Prepend(JsonSerializer.Serialize(request, RehearsalJson.Default.RehearsalRequest)),
                cancellationToken);
            for (var left = request.Faults.Count; left > 0;)
            {
                var line = await host.StandardOutput.ReadLineAsync(cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();
                if (line is null)
                    throw new IOException($"the copy has failed: {(await errors).Trim()}");

                var message = JsonSerializer.Deserialize(line, RehearsalJson.Default.RehearsalMessage)!;
                if (message.Error is not null)
                    throw new CommandException(message.Error);

                if (message.Outcome is { Fault: not FaultOutcome.OfChange }) left--;
                yield return message;
            }
        }
        finally
        {
            // The host removes its files when its input ends.
            await host.StandardInput.BaseStream.DisposeAsync();
            await host.StandardOutput.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
            await host.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static async Task SendAsync(StreamWriter input, IEnumerable<string> lines, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var line in lines) await input.WriteLineAsync(line.AsMemory(), cancellationToken);
        }
        catch (IOException)
        {
            // The host has ended, and its output says why.
        }
    }
}
