using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>Without namespaces, a mount path in a program's code leads to the machine's files. This keeps the program from changing
/// them where the kernel has Landlock, through the host's <c>GuardCommand</c>. Elsewhere, it refuses to start the program.</summary>
/// <remarks>New files are refused too, because Landlock cannot tell a program's own files from those that were there before.</remarks>
internal sealed class DeletionGuard(PodFolder folder, PodContainer container)
{
    public const string CertificateFolder = "/tmp/k8s-webhook-server";

    private const string VariablePrefix = "MK_PROGRAM_";

    private static readonly Lazy<string?> Host = new(() => OperatingSystem.IsLinux() ? Namespaces.Hosts().FirstOrDefault(CanGuard) : null);

    /// <summary>The mount paths that the machine has too. What it has in the certificate folder is left over from other operators.
    /// </summary>
    private readonly string[] _paths =
        [.. container.Mounts.Select(mount => mount.Path).Where(path => Path.Exists(path) && !PodCommand.IsInside(path, CertificateFolder))];

    /// <summary>Null if the pod's mount paths do not exist on the machine.</summary>
    public string? Warning => _paths.Length == 0 ? null
        : $"The pod's volumes cannot hide the machine's {string.Join(", ", _paths)}, because there are no namespaces. "
        + "If the program's code names such a path, it is not allowed to create, change or delete files there.";

    /// <param name="namespaces">Says why there are none.</param>
    /// <exception cref="TestClusterException">Nothing would keep the program from deleting the user's files.</exception>
    public void RequireSafe(Namespaces namespaces)
    {
        if (_paths.Length == 0 || namespaces.FindGuard() is not null)
            return;

        throw new TestClusterException($"The pod has a volume at {string.Join(", ", _paths)}, which this machine has too. If the program "
            + "cleared that volume, it would delete your files. Choose a mountPath that this machine does not have. "
            + namespaces.WhyNot);
    }

    /// <summary>The host that can guard a program, or null if this system cannot.</summary>
    public static string? FindHost() => Host.Value;

    public ProcessStartInfo Around(ProcessStartInfo program)
    {
        if (_paths.Length == 0 || Host.Value is not { } host) return program;
        RemoveCertificateLink();
        var command = Command(host, [folder.Root, .. _paths, "--", program.FileName, .. program.ArgumentList]);
        command.WorkingDirectory = program.WorkingDirectory;
        foreach (var (name, value) in program.Environment) command.Environment[VariablePrefix + name] = value;
        return command;
    }

    private static ProcessStartInfo Command(string host, string[] arguments) =>
        HostProgram.Command(host, ["sandbox", "--guard", .. arguments]);

    private static bool CanGuard(string host)
    {
        try
        {
            return Process.RunAndCaptureText(Command(host, ["/", "--", "/bin/sh", "-c", ":"])).ExitStatus.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    /// <summary>A program may link the certificate folder to its pod's with <c>ln -sf</c>, and cannot replace an earlier pod's link.
    /// </summary>
    private void RemoveCertificateLink()
    {
        var link = new FileInfo(CertificateFolder);
        if (!container.Mounts.Any(mount => PodCommand.IsInside(mount.Path, CertificateFolder))) return;
        try
        {
            if (link.LinkTarget?.Contains($"/{PodFolder.Prefix}", StringComparison.Ordinal) == true) link.Delete();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It belongs to another user.
        }
    }
}
