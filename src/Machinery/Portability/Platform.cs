namespace MiniKube.Machinery.Portability;

/// <summary>Chooses between the calls of Linux and their portable fallbacks, which the test host takes on macOS and Windows.</summary>
public static class Platform
{
    /// <summary>If this variable is <c>true</c>, the test host takes the fallbacks on Linux too, so that they can be tested there.
    /// The components of a real cluster ignore it, because the fallbacks guarantee less.</summary>
    public const string PortableVariable = "MK_PORTABLE_CALLS";

    /// <summary>Whether system calls, <c>/proc</c> and OpenSSL may be used directly.</summary>
    public static bool UsesLinuxCalls { get; } = OperatingSystem.IsLinux()
        && !(AppContext.GetData("MiniKube.AllowsPortableCalls") is "true"
            && Environment.GetEnvironmentVariable(PortableVariable) == "true");
}
