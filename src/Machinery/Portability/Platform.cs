namespace MiniKube.Machinery.Portability;

/// <summary>Chooses between the calls of Linux and their portable fallbacks, which the test host takes on macOS and Windows.</summary>
public static class Platform
{
    /// <summary>If this variable is <c>true</c>, a process on Linux takes the fallbacks too, so that they can be tested there.</summary>
    public const string PortableVariable = "MK_PORTABLE_CALLS";

    /// <summary>Whether system calls, <c>/proc</c> and OpenSSL may be used directly.</summary>
    public static bool UsesLinuxCalls { get; } =
        OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable(PortableVariable) != "true";
}
