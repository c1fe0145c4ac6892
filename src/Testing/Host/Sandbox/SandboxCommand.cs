using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>The first process in the namespaces of a local program, which <c>NamespaceSandbox</c> of the library starts and controls.
/// It ends when its control socket is closed, and the kernel then kills all other processes of the namespace.</summary>
/// <remarks>A request is a line of words in percent-encoding. The reply to <c>enter</c> and <c>start</c> is an empty line or an
/// error message. When a program has ended, its exit code follows.</remarks>
internal sealed class SandboxCommand(string folder, TextWriter replies)
{
    private readonly SandboxRoot _root = new(Path.Join(folder, "root"));
    private readonly string _folderInside = SandboxPaths.Machine + SandboxCalls.Resolve(folder);
    private readonly Lock _gate = new();
    private ProcessStartInfo _next = WithoutVariables();
    private bool _isCaptured, _hasEnded;

    /// <returns>The exit code, or null if this process is not in the namespaces of a sandbox.</returns>
    public static int? Run(string folder) => Inside(() =>
    {
        SandboxCalls.LeaveTerminal();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(Path.Join(folder, "control")));
        using var requests = new StreamReader(new NetworkStream(socket));
        var command = new SandboxCommand(folder, new StreamWriter(requests.BaseStream) { AutoFlush = true });
        try
        {
            while (requests.ReadLine() is { } line) command.Answer(Array.ConvertAll(line.Split(' '), Uri.UnescapeDataString));
        }
        finally
        {
            command.End();
        }
    });

    /// <summary>Succeeds if this system allows everything that a sandbox needs.</summary>
    public static int? Try(string folder) => Inside(() =>
    {
        new SandboxRoot(Path.Join(folder, "root")).Enter();
        SandboxCalls.SetHostName("trial");
        SandboxCalls.EnterNewNetwork();
        SandboxCalls.WithholdCapabilities();
    });

    private static int? Inside(Action action)
    {
        if (!SandboxCalls.IsInside) return null;
        if (ErrorOf(action) is not { } error) return 0;
        Console.Error.WriteLine(error);
        return 1;
    }

    private static string? ErrorOf(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception)
        {
            return e.Message.ReplaceLineEndings(" ");
        }
    }

    private static ProcessStartInfo WithoutVariables()
    {
        var start = new ProcessStartInfo();
        start.Environment.Clear();
        return start;
    }

    /// <summary>Returns when they have ended, so that their ports are free. .NET reaps orphans if it is the first process.</summary>
    private static void KillAll()
    {
        while (SandboxCalls.SignalAll(SandboxCalls.KillSignal)) Thread.Sleep(2);
    }

    /// <param name="option">The option that depends on it. If it is empty, a system without raw sockets only loses the warnings.</param>
    private static void Intercept(string option)
    {
        if (ErrorOf(OutgoingCalls.Intercept) is { } error && option.Length > 0)
            throw new IOException($"{option} needs raw sockets and routes in a network namespace, which this system refuses: {error}");
    }

    private void Answer(string[] request)
    {
        if (ErrorOf(() => Perform(request)) is { } error) replies.WriteLine(error);
    }

    private void Perform(string[] request)
    {
        switch (request)
        {
            case ["program", var path]: _root.Paths.AddProgram(path); break;
            case ["folder", var path]: _root.Paths.AddWorkingFolder(path); break;
            case ["home", var path]: _root.Paths.AddHome(path); break;
            case ["need", var path]: _root.Paths.Need(path); break;
            case ["name", var path]: _root.Paths.Name(path); break;
            case ["mount", var source, var path]: _root.Add(source, path, MountKind.Files); break;
            case ["scratch", var source, var path]: _root.Add(source, path, MountKind.Scratch); break;
            case ["account", var source, var path]: _root.Add(source, path, MountKind.Account); break;
            case ["replace", var source, var path]: _root.Add(source, path, MountKind.Replacement); break;
            case ["isolate", var port]: SandboxNetwork.Isolate(int.Parse(port, CultureInfo.InvariantCulture)); break;
            case ["intercept", var option]: Intercept(option); break;
            case ["capture"]: _isCaptured = true; break;
            case ["enter", var hostName, var socket]: Enter(hostName, socket); break;
            case ["set", var name, var value]: _next.Environment[name] = value; break;
            case ["start", var program, .. var arguments]: Start(program, arguments); break;
            case ["signal", var number]: SandboxCalls.SignalAll(int.Parse(number, CultureInfo.InvariantCulture)); break;
            default: throw new IOException($"unknown request \"{request[0]}\"");
        }
    }

    private void Enter(string hostName, string socket)
    {
        if (_isCaptured) SandboxCalls.SendErrorsToOutput();
        SandboxNetwork.Publish(socket);
        _root.Enter();
        Directory.SetCurrentDirectory(_folderInside);
        SandboxCalls.SetHostName(hostName);
        SandboxCalls.WithholdCapabilities();
        replies.WriteLine();
    }

    private void Start(string program, string[] arguments)
    {
        var start = _next;
        _next = WithoutVariables();
        var covered = _root.Covered ?? throw new IOException("the sandbox has not been entered");
        _root.Restore();
        File.CreateSymbolicLink($"{SandboxPaths.Pod}/home", $"{_folderInside}/home");
        (start.WorkingDirectory, start.FileName) = (covered.WorkingFolder, covered.Program(program));
        if (covered.CopiesWorkingFolder) start.Environment["PWD"] = covered.WorkingFolder;
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        var process = Programs.Start(start);
        replies.WriteLine();
        new Thread(() => ErrorOf(() => Finish(process))) { IsBackground = true }.Start();
    }

    /// <summary>As in a container, the end of the program is that of its children. A mark tells the client where their output ends.
    /// </summary>
    private void Finish(Process process)
    {
        using (process)
        {
            process.WaitForExit();
            KillAll();
            if (_isCaptured) SandboxCalls.WriteOutput("\0end\n"u8);
            lock (_gate)
            {
                if (!_hasEnded) replies.WriteLine(process.ExitCode);
            }
        }
    }

    /// <summary>Deletes the pod's files, because the client may have been killed.</summary>
    private void End()
    {
        lock (_gate) _hasEnded = true;
        KillAll();
        if (_root.Covered is null) return;
        _root.DetachMounts();
        _ = ErrorOf(() => Directory.Delete(_folderInside, recursive: true));
    }
}
