using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>The system calls of a sandbox. A failure is an <see cref="IOException"/>.</summary>
internal static partial class SandboxCalls
{
    public const int KillSignal = 9;

    private const int InterruptSignal = 2, TerminateSignal = 15, NewNetwork = 0x40000000, AmbientCapabilities = 47, ClearAll = 4;
    private const nuint RecursiveBind = 0x5000, Unbindable = 0x20000, SetInterfaceFlags = 0x8914;
    private const nuint SingleBind = 0x1000, RemountReadOnly = 0x1021, NoSetUidOrDevices = 0x6, NoExecution = 0x8;
    private const int Lazily = 2, NoNewPrivileges = 38, PathOnly = 0x200000, CloseOnExecute = 0x80000;

    // Landlock: its system calls, and the rights to delete files and folders, to move them, and to create, write and truncate a file.
    private const nint CreateRuleset = 444, AddRule = 445, RestrictSelf = 446;
    private const ulong Removal = 0x30, Refer = 0x2000, Writing = 0x4102;

    /// <summary>Whether this is the first process of its namespace. Otherwise, <see cref="SignalAll"/> would reach all of a user's.
    /// </summary>
    public static bool IsInside => OperatingSystem.IsLinux() && Environment.ProcessId == 1;

    /// <summary>Keeps the terminal's signals away, so that a program gets Ctrl+C only once, from the client.</summary>
    public static void LeaveTerminal()
    {
        _ = SetSession();
        // Some versions of unshare ignore these signals, which the program would inherit.
        _ = SetHandler(InterruptSignal, 0);
        _ = SetHandler(TerminateSignal, 0);
    }

    public static void SendErrorsToOutput() => Check(Duplicate(1, 2), "dup2");

    public static void WriteOutput(ReadOnlySpan<byte> data) => Check((int)Write(1, data, (nuint)data.Length), "write");

    public static List<string> MountPoints() => [.. MountTable.Read().Select(mount => mount.Point)];

    public static void MountEmpty(string path) => Check(Mount("tmpfs", path, "tmpfs", 0, 0), $"mount tmpfs on {path}");

    /// <summary>Binds of its parents leave the mount out.</summary>
    public static void MakeUnbindable(string path) => Check(Mount(null, path, null, Unbindable, 0), $"make {path} unbindable");

    public static void TryDetach(string path) => _ = Unmount(path, Lazily);

    public static void Bind(string source, string target) => Check(Mount(source, target, null, RecursiveBind, 0), $"mount {target}");

    public static bool TryBind(string source, string target) => Mount(source, target, null, RecursiveBind, 0) == 0;

    /// <summary>Leaves out the mounts below the source.</summary>
    public static void BindReadOnly(string source, string target)
    {
        Check(Mount(source, target, null, SingleBind, 0), $"mount {target}");
        // A user namespace must repeat the restrictions that the source has.
        nuint[] restrictions = [0, NoSetUidOrDevices, NoSetUidOrDevices | NoExecution];
        Check(restrictions.Any(flags => Mount(null, target, null, RemountReadOnly | flags, 0) == 0) ? 0 : -1, $"make {target} read-only");
    }

    /// <summary>A user namespace needs Linux 5.11, which also introduced <c>userxattr</c>.</summary>
    public static bool TryOverlay(string lower, string upper, string work, string target)
    {
        var escaped = string.Concat(lower.Select(c => c is '\\' or ',' or ':' ? $"\\{c}" : $"{c}"));
        var options = $"lowerdir={escaped},upperdir={upper},workdir={work}";
        return Mount("overlay", target, "overlay", 0, $"{options},userxattr") == 0 || Mount("overlay", target, "overlay", 0, options) == 0;
    }

    /// <summary>From now on, the calling thread and its programs can write, delete and rename only in these folders. It needs Linux 6.2.
    /// </summary>
    /// <param name="writable">One more folder in which files can be created and written.</param>
    public static void ChangeOnlyBelow(IEnumerable<string> folders, string? writable)
    {
        const ulong rights = Removal | Writing;
        var rules = (int)Call(CreateRuleset, [rights | Refer], sizeof(ulong), 0);
        Check(rules, "create a Landlock ruleset");
        Allow("/", Refer);
        foreach (var folder in folders) Allow(folder, rights);
        if (writable is not null) Allow(writable, Writing);
        if (Call(RestrictSelf, rules, 0, null, 0) == 0) return;
        Check(ProcessControl(NoNewPrivileges, 1, 0, 0, 0), "give up new privileges");
        Check((int)Call(RestrictSelf, rules, 0, null, 0), "apply a Landlock ruleset");

        void Allow(string folder, ulong allowed)
        {
            var file = Open(folder, PathOnly | CloseOnExecute);
            if (file < 0) return; // it is gone, or out of reach for the program too
            // struct landlock_path_beneath_attr: 8 bytes of rights, then 4 of the descriptor
            Check((int)Call(AddRule, rules, 1, [allowed, (uint)file], 0), $"allow {folder}");
            _ = Close(file);
        }
    }

    /// <summary>Replaces this process by a program.</summary>
    public static void Become(string[] command, string[] variables) =>
        Check(Execute(command[0], [.. command, null], [.. variables, null]), command[0]);

    public static void ChangeRoot(string root, string oldRoot) => Check(PivotRoot(root, oldRoot), "pivot_root");

    public static void SetHostName(string name) => Check(SetHostName(name, (nuint)Encoding.UTF8.GetByteCount(name)), "sethostname");

    /// <summary>Moves the calling thread, and whatever it starts later, into a network that has only loopback.</summary>
    public static void EnterNewNetwork()
    {
        Check(Unshare(NewNetwork), "create a network namespace");
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var request = new byte[40]; // struct ifreq: 16 bytes of name, then the flags
        "lo"u8.CopyTo(request);
        request[16] = 1; // IFF_UP
        Check(Control((int)socket.Handle, SetInterfaceFlags, request), "bring up the loopback interface");
        File.WriteAllText("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
    }

    /// <summary>Programs that the calling thread starts do not inherit the capabilities that built the sandbox.</summary>
    public static void WithholdCapabilities() => Check(ProcessControl(AmbientCapabilities, ClearAll, 0, 0, 0), "drop capabilities");

    /// <returns>Whether the sandbox has any other process.</returns>
    public static bool SignalAll(int signal) => IsInside && Kill(-1, signal) == 0;

    /// <summary>Resolves the links in the part of a path that exists.</summary>
    public static string Resolve(string path)
    {
        var buffer = new byte[4096];
        return RealPath(path, buffer) != 0 ? Encoding.UTF8.GetString(buffer, 0, Array.IndexOf(buffer, (byte)0))
            : Path.Join(Resolve(Path.GetDirectoryName(path) ?? "/"), Path.GetFileName(path));
    }

    private static void Check(int result, string action)
    {
        if (result < 0) throw new IOException($"{action}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string? source, string target, string? type, nuint flags, nint data);

    [LibraryImport("libc", EntryPoint = "mount", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string source, string target, string type, nuint flags, string options);

    [LibraryImport("libc", EntryPoint = "umount2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unmount(string target, int flags);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Call(nint number, [In] ulong[] attributes, nint size, nint flags);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Call(nint number, nint rules, nint type, [In] ulong[]? attributes, nint flags);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int file);

    [LibraryImport("libc", EntryPoint = "execvpe", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, [In] string?[] arguments, [In] string?[] variables);

    [LibraryImport("libc", EntryPoint = "pivot_root", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int PivotRoot(string root, string oldRoot);

    [LibraryImport("libc", EntryPoint = "sethostname", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetHostName(string name, nuint length);

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint RealPath(string path, [Out] byte[] resolved);

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    private static partial int Unshare(int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int file, nuint request, [In] byte[] argument);

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    private static partial int ProcessControl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [LibraryImport("libc", EntryPoint = "dup2", SetLastError = true)]
    private static partial int Duplicate(int file, int copy);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int file, ReadOnlySpan<byte> data, nuint length);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);

    [LibraryImport("libc", EntryPoint = "setsid")]
    private static partial int SetSession();

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);
}
