using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace MiniKube.Testing.Connecting;

/// <summary>Finds the host for this machine, and says how to start it.</summary>
internal static class HostProgram
{
    private const string Name = "mk-testing-host", Variable = "MK_TESTING_HOST";

    /// <summary>The setting in which MiniKube.Testing.targets records the package's folder of hosts, and the name of their copy.</summary>
    private const string Hosts = "MiniKube.Testing.Hosts";

    /// <summary>Settings of profilers, coverage tools and web servers, which are meant for the test and not for the host.</summary>
    private static readonly string[] ForeignVariables = ["DOTNET_STARTUP_HOOKS", "DOTNET_ADDITIONAL_DEPS", "CORECLR_", "ASPNETCORE_"];

    /// <summary>How <c>mk</c> names the host of its installation.</summary>
    public static Func<string>? Installed { get; set; }

    private static string Executable => OperatingSystem.IsWindows() ? $"{Name}.exe" : Name;

    /// <summary>Windows on Arm emulates x64.</summary>
    private static string Runtime =>
        OperatingSystem.IsWindows() ? "win-x64" : $"{Platform}-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}";

    private static string Platform => OperatingSystem.IsMacOS() ? "osx"
        : !OperatingSystem.IsLinux() ? "unix"
        : RuntimeInformation.RuntimeIdentifier.Split('-', '.').Any(part => part is "musl" or "alpine") ? "linux-musl"
        : "linux";

    /// <summary>The installation of .NET that runs the test.</summary>
    private static string DotnetRoot => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));

    /// <summary>The full path of an executable, or of an assembly that needs an installed .NET.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "An empty location is replaced by the base directory.")]
    public static string Find()
    {
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } chosen)
            return File.Exists(chosen) ? Path.GetFullPath(chosen) : throw new TestClusterException($"{Variable}: {chosen} is not a file.");
        if (Installed is { } installed) return installed();
        var beside = Path.GetDirectoryName(typeof(HostProgram).Assembly.Location) is { Length: > 0 } own ? own : AppContext.BaseDirectory;
        string[] folders = [AppContext.GetData(Hosts) as string ?? Path.Combine(beside, "..", "..", "hosts"), Path.Combine(beside, Hosts)];
        string[] candidates =
        [
            Path.Combine(beside, Executable),
            .. folders.Select(folder => Path.Combine(folder, Runtime, Executable)),
            .. folders.Select(folder => Path.Combine(folder, "portable", $"{Name}.dll")),
        ];
        return candidates.Select(Path.GetFullPath).FirstOrDefault(File.Exists) ?? throw new TestClusterException(
            $"There is no {Name} for {Runtime} in {string.Join(" or ", folders.Select(Path.GetFullPath))}. If the tests were built on "
            + $"another machine, build them with -p:MiniKubeCopyHosts={Runtime}. Otherwise restore the package again, or set {Variable}.");
    }

    /// <summary>The portable host of the package that has this executable; null if there is none.</summary>
    public static string? PortableBeside(string program) =>
        Path.GetFullPath(Path.Combine(program, "..", "..", "portable", $"{Name}.dll")) is var portable
        && !IsAssembly(program) && File.Exists(portable) ? portable : null;

    /// <summary>Describes the start of a host whose standard streams are redirected.</summary>
    public static ProcessStartInfo Command(string program, params string[] arguments)
    {
        var dotnet = Path.Combine(DotnetRoot, OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");
        var command = IsAssembly(program) ? new ProcessStartInfo(dotnet, [program, .. arguments]) : new(program, arguments);
        command.RedirectStandardInput = command.RedirectStandardOutput = command.RedirectStandardError = command.CreateNoWindow = true;
        foreach (var name in command.Environment.Keys.Where(IsForeign).ToList()) command.Environment.Remove(name);
        // The sockets for debuggers would be left behind if the host were killed.
        command.Environment.TryAdd("DOTNET_EnableDiagnostics", "0");
        // On an overloaded machine, a blocking collection of the old heap would stop all clusters for many seconds.
        command.Environment.TryAdd("DOTNET_gcConcurrent", "1");
        command.Environment.TryAdd("DOTNET_ROOT", DotnetRoot);
        return command;
    }

    /// <summary>What the user can do if a host of this kind does not start.</summary>
    public static string Hint(string program) =>
        IsAssembly(program) ? $"\nOn {Runtime}, the host needs the ASP.NET Core 11 runtime in {DotnetRoot}." : "";

    /// <summary>NuGet may leave a file without the permission to execute it, in a folder that cannot be changed. This copies the
    /// executable to another folder. One that is not native gets a link to its assembly, which leads it to all other files.</summary>
    /// <returns>The copy. It can be deleted as soon as it runs.</returns>
    [UnsupportedOSPlatform("windows")]
    public static string CopyExecutable(string program, string folder)
    {
        var copy = Path.Combine(folder, Path.GetFileName(program));
        // The copy is written by another process. If this one had it open, a child that another thread starts would keep it busy.
        Process.Run("/bin/sh", ["-c", "cat \"$0\" >\"$1\"", program, copy]);
        File.SetUnixFileMode(copy, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        if (File.Exists($"{program}.dll")) File.CreateSymbolicLink($"{copy}.dll", $"{program}.dll");
        return copy;
    }

    private static bool IsAssembly(string program) => program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    private static bool IsForeign(string name) => ForeignVariables.Any(start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase));
}
