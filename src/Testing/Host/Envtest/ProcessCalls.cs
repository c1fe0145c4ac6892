using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.Testing.Host.Envtest;

/// <param name="Program">The first word of the command line. For a script, this is its interpreter.</param>
internal sealed record ProcessEntry(int Parent, string Program);

/// <summary>Looks up and signals processes, on Linux and macOS.</summary>
internal static partial class ProcessCalls
{
    public const int SigKill = 9, SigTerm = 15;

    /// <returns>Null if the process does not exist, or cannot be inspected.</returns>
    public static ProcessEntry? Find(int id)
    {
        if (id == Environment.ProcessId) return new(GetParentId(), Environment.ProcessPath ?? "");
        var text = id.ToString(CultureInfo.InvariantCulture);
        try
        {
            return Platform.UsesLinuxCalls ? ReadProc(text) : AskPs(text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception)
        {
            return null;
        }
    }

    public static void SignalSelf(int signal) => _ = Kill(Environment.ProcessId, signal);

    private static ProcessEntry? ReadProc(string id)
    {
        var stat = File.ReadAllText($"/proc/{id}/stat");
        return stat[(stat.LastIndexOf(')') + 1)..].Split(' ') is [_, _, var parent, ..]
            ? Entry(parent, File.ReadAllText($"/proc/{id}/cmdline").Split('\0')[0])
            : null;
    }

    private static ProcessEntry? AskPs(string id)
    {
        var ps = Programs.Run(new ProcessStartInfo("/bin/ps", ["-ww", "-o", "ppid=", "-o", "args=", "-p", id]), timeout: null);
        var words = ps.Output.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return words is [var parent, var program, ..] ? Entry(parent, program) : null;
    }

    private static ProcessEntry? Entry(string parent, string program) =>
        int.TryParse(parent, CultureInfo.InvariantCulture, out var id) ? new(id, program) : null;

    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int GetParentId();

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int id, int signal);
}
