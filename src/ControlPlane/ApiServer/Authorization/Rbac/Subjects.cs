using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Rbac;

/// <summary>The subjects of bindings.</summary>
internal static class Subjects
{
    private const string AccountPrefix = "system:serviceaccount:";

    /// <summary>Whether a subject is the user or one of their groups. Allocates nothing, since a binding may have thousands.</summary>
    /// <param name="ns">The namespace of the binding, in which service accounts without a namespace are.</param>
    public static bool Covers(this Subject subject, UserInfo user, string ns) => subject.Kind switch
    {
        "User" => subject.Name == user.Name,
        "Group" => user.InGroup(subject.Name),
        "ServiceAccount" => IsAccount(user.Name, string.IsNullOrEmpty(subject.Namespace) ? ns : subject.Namespace, subject.Name),
        _ => false,
    };

    public static string Describe(this Subject subject) => subject.Kind == "ServiceAccount"
        ? $"ServiceAccount \"{subject.Name}/{subject.Namespace}\""
        : $"{subject.Kind} \"{subject.Name}\"";

    internal static bool IsAccount(ReadOnlySpan<char> user, string ns, string name) =>
        user.Length == AccountPrefix.Length + ns.Length + 1 + name.Length
        && user.StartsWith(AccountPrefix, StringComparison.Ordinal)
        && user[AccountPrefix.Length..].StartsWith(ns, StringComparison.Ordinal)
        && user[AccountPrefix.Length + ns.Length] == ':'
        && user.EndsWith(name, StringComparison.Ordinal);
}
