using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Machinery.Portability;

/// <summary>Puts off reading the machine's certificate authorities until a chain needs them. On Linux, .NET parses all of them for the
/// first chain that it builds, and again every five minutes, even if the chain's policy names its own roots. It has no setting for that,
/// so this class puts empty lists into its private cache. That can only remove trust. Thread-safe.</summary>
public static class SystemAuthorities
{
    private const string InAssembly = ", System.Security.Cryptography";
    private const string Provider = "System.Security.Cryptography.X509Certificates.OpenSslCachedSystemStoreProvider" + InAssembly;
    private const string List = "Microsoft.Win32.SafeHandles.SafeX509StackHandle" + InAssembly;
    private const string PairOfLists = "System.Tuple`2[[" + List + "],[" + List + "]], System.Private.CoreLib";
    private const BindingFlags PrivateStatic = BindingFlags.NonPublic | BindingFlags.Static;

    private static readonly Lock Gate = new();

    /// <summary>The names of the self-signed authorities that the process has loaded or created.</summary>
    private static readonly HashSet<string> Roots = new(StringComparer.Ordinal);

    /// <summary>.NET's cache, while it has the empty lists.</summary>
    private static FieldInfo? _deferred;

    /// <summary>For the start of a program, all of whose clients must then call <see cref="Require"/> unless they are given an authority.
    /// Does nothing if the authorities have been read, or if this version of .NET keeps them in another way.</summary>
    public static void Defer()
    {
        if (!Platform.UsesLinuxCalls) return;
        try
        {
            FillCache();
        }
        catch (Exception e) when (e is NotSupportedException or MemberAccessException or TypeLoadException or TypeInitializationException)
        {
            // The authorities are read as usual.
        }
    }

    private static void FillCache()
    {
        var provider = Type.GetType(Provider);
        var cache = provider?.GetField("s_nativeCollections", PrivateStatic);
        // The stopwatch starts with the first reading. Until then, the cache does not expire.
        if (provider?.GetField("s_recheckStopwatch", PrivateStatic)?.GetValue(null) is not Stopwatch { IsRunning: false }) return;
        if (cache is not { IsInitOnly: false } || EmptyLists() is not { } empty || cache.FieldType != empty.GetType()) return;
        lock (Gate)
        {
            cache.SetValue(null, empty);
            _deferred = cache;
        }
    }

    /// <summary>Undoes <see cref="Defer"/>: the next chain is built with the machine's authorities.</summary>
    /// <returns>Whether they were deferred until now.</returns>
    public static bool Require()
    {
        lock (Gate)
        {
            if (_deferred is null) return false;
            _deferred.SetValue(null, null);
            _deferred = null;
            return true;
        }
    }

    /// <summary>Runs a verification, and repeats it with the machine's authorities if it fails without them. They can include an
    /// intermediate that the peer does not send.</summary>
    public static bool Verify(Func<bool> verification)
    {
        var wasDeferred = Volatile.Read(ref _deferred) is not null;
        if (verification()) return true;
        Require();
        return wasDeferred && verification();
    }

    /// <summary>Remembers the roots among these authorities for <see cref="RequireIfIncomplete"/>. This grants no trust.</summary>
    public static void NoteRoots(IEnumerable<X509Certificate2> authorities)
    {
        lock (Gate)
        {
            if (_deferred is not null) Roots.UnionWith(authorities.Where(a => IssuerOf(a) == SubjectOf(a)).Select(SubjectOf));
        }
    }

    /// <summary>Call it before presenting a chain, which .NET completes from the machine's intermediates. They stay deferred only if
    /// each issuer is in the chain or is known to be a root.</summary>
    public static void RequireIfIncomplete(IReadOnlyList<X509Certificate2> chain)
    {
        lock (Gate)
        {
            if (_deferred is null || Roots.IsSupersetOf(chain.Select(IssuerOf).Except(chain.Select(SubjectOf)))) return;
        }

        Require();
    }

    private static string IssuerOf(X509Certificate2 certificate) => Convert.ToHexString(certificate.IssuerName.RawData);

    private static string SubjectOf(X509Certificate2 certificate) => Convert.ToHexString(certificate.SubjectName.RawData);

    /// <summary>The roots and the intermediates. .NET treats a null handle as an empty list.</summary>
    private static object? EmptyLists() =>
        Type.GetType(List)?.GetConstructor(Type.EmptyTypes)?.Invoke(null) is { } list
        && Type.GetType(PairOfLists)?.GetConstructors() is [var pair]
            ? pair.Invoke([list, list])
            : null;
}
