using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.Versioning;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Local;

/// <summary>How the host's sandbox can be started in namespaces on this system, or why it cannot.</summary>
/// <param name="Launcher">The path of <c>unshare</c>, and its flags.</param>
/// <param name="WhyNot">Null if it can.</param>
internal sealed record Namespaces(string[] Launcher, string Host, string? WhyNot = null)
{
    private static readonly Lazy<Namespaces> Found = new(Find);

    /// <summary>The first use finds out by trying.</summary>
    public static Namespaces OfThisSystem => Found.Value;

    /// <summary>Returns the host that protects the machine's files if there are no namespaces, or null.</summary>
    public Func<string?> FindGuard { get; init; } = DeletionGuard.FindHost;

    public static Namespaces None(string reason) => new([], "", $"This system gives a program no paths and ports of its own: {reason}.");

    public ProcessStartInfo Command(params string[] arguments)
    {
        var command = HostProgram.Command(Host, ["sandbox", .. arguments]);
        foreach (var (index, word) in Launcher[1..].Append(command.FileName).Index())
            command.ArgumentList.Insert(index, word);
        command.FileName = Launcher[0];
        return command;
    }

    private static Namespaces Find()
    {
        if (!OperatingSystem.IsLinux()) return None("only Linux has namespaces");
        if (ProgramFile.InPath("unshare") is not { } unshare) return None("unshare was not found. Install util-linux 2.35 or later");
        string[] asRoot = [unshare, "--mount", "--uts", "--pid", "--fork", "--mount-proc"];
        string[] asUser = [.. asRoot, "--map-current-user", "--keep-caps"];
        // In a user namespace, root would lose access to the files of other users.
        string[][] launchers = Environment.IsPrivilegedProcess ? [asRoot, asUser] : [asUser];
        string? firstError = null;
        foreach (var candidate in Hosts().SelectMany(host => launchers.Select(launcher => new Namespaces(launcher, host))))
        {
            if (candidate.Try() is not { } error) return candidate;
            firstError ??= error;
        }

        return None($"{firstError}. {Remedy(firstError!)}");
    }

    /// <summary>The same alternatives as those of <see cref="HostProcess"/>.</summary>
    [SupportedOSPlatform("linux")]
    public static IEnumerable<string> Hosts()
    {
        var host = HostProgram.Find();
        if (host.EndsWith(".dll", StringComparison.Ordinal) || File.GetUnixFileMode(host).HasFlag(UnixFileMode.UserExecute))
            yield return host;
        if (!host.EndsWith(".dll", StringComparison.Ordinal) && !File.GetUnixFileMode(host).HasFlag(UnixFileMode.OtherExecute))
        {
            var copy = new PodFolder();
            AppDomain.CurrentDomain.ProcessExit += (_, _) => copy.Dispose();
            yield return HostProgram.CopyExecutable(host, copy.Root);
        }

        if (HostProgram.PortableBeside(host) is { } portable) yield return portable;
    }

    private static string Remedy(string error)
    {
        if (error.Contains("--", StringComparison.Ordinal) || error.Contains("option", StringComparison.Ordinal))
            return "Install util-linux 2.35 or later";
        (string Name, string Off, string On)[] switches =
        [
            ("kernel.apparmor_restrict_unprivileged_userns", "1", "0"), ("kernel.unprivileged_userns_clone", "0", "1"),
            ("user.max_user_namespaces", "0", "10000"),
        ];
        return switches.Where(s => Setting(s.Name) == s.Off).Select(s => $"To allow them, run `sudo sysctl {s.Name}={s.On}`")
            .FirstOrDefault("A container allows them if it is started with --privileged");
    }

    private static string? Setting(string name)
    {
        try
        {
            return File.ReadAllText($"/proc/sys/{name.Replace('.', '/')}").Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <returns>The error, or null.</returns>
    private string? Try()
    {
        using var folder = new PodFolder();
        try
        {
            var result = Process.RunAndCaptureText(Command("--try", folder.Root));
            var code = result.ExitStatus.ExitCode;
            if (code == 0)
                return null;

            var error = result.StandardError.Trim().Split('\n')[0].TrimEnd('.');
            return error.Length > 0 ? error : $"unshare exited with code {code}";
        }
        catch (Win32Exception e)
        {
            return e.Message;
        }
    }
}
