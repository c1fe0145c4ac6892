using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Merges a pod's and a container's security settings into the CRI's. Pure.</summary>
public static class SecurityContexts
{
    private static readonly IReadOnlyList<string> Masked = MaskedPaths.Find("/sys/devices/system/cpu");

    private static readonly string[] ReadOnly = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

    /// <param name="seccompProfiles">The folder of the profiles that pods can name.</param>
    /// <param name="users">The user namespace of the pod, if it has one.</param>
    /// <param name="seccompDefault">Whether a container that names no seccomp profile gets the runtime's.</param>
    /// <exception cref="ContainerConfigException">The user namespace is missing, runAsNonRoot is demanded and the container would run as
    /// root, or the seccomp profile cannot be named.</exception>
    public static Cri.LinuxContainerSecurityContext Build(Pod pod, Container container, ImageUser image, string seccompProfiles,
        Cri.UserNamespace? users = null, bool seccompDefault = false)
    {
        var podContext = pod.Spec?.SecurityContext;
        var own = container.SecurityContext;
        var result = new Cri.LinuxContainerSecurityContext
        {
            Privileged = own?.Privileged == true,
            ReadonlyRootfs = own?.ReadOnlyRootFilesystem == true,
            NoNewPrivs = own?.AllowPrivilegeEscalation == false,
            NamespaceOptions = SandboxConfig.Namespaces(pod.Spec!, users),
            Capabilities = Capabilities(own?.Capabilities),
            Seccomp = Seccomp(own, podContext, seccompProfiles, seccompDefault),
            Apparmor = AppArmor(own?.AppArmorProfile ?? podContext?.AppArmorProfile),
            SelinuxOptions = Labels(own?.SeLinuxOptions ?? podContext?.SeLinuxOptions),
        };
        SetUser(result, own?.RunAsUser ?? podContext?.RunAsUser, own?.RunAsGroup ?? podContext?.RunAsGroup, image);
        VerifyNonRoot(pod, container, own?.RunAsNonRoot ?? podContext?.RunAsNonRoot, own?.RunAsUser ?? podContext?.RunAsUser, image);
        if (podContext?.FsGroup is { } fsGroup) result.SupplementalGroups.Add(fsGroup);
        result.SupplementalGroups.AddRange(podContext?.SupplementalGroups ?? []);
        result.SupplementalGroupsPolicy = GroupsPolicy(podContext);
        if (own?.ProcMount != "Unmasked" && own?.Privileged != true)
        {
            result.MaskedPaths.AddRange(Masked);
            result.ReadonlyPaths.AddRange(ReadOnly);
        }
        return result;
    }

    /// <summary>The profile in force: the container's, else the pod's, else the node's default.</summary>
    /// <exception cref="ContainerConfigException">The profile does not lie in the folder.</exception>
    public static Cri.SecurityProfile Seccomp(SecurityContext? own, PodSecurityContext? pod, string profiles, bool seccompDefault = false)
    {
        var profile = own?.SeccompProfile ?? pod?.SeccompProfile;
        if (profile is null && seccompDefault) profile = new SeccompProfile { Type = "RuntimeDefault" };
        return profile?.Type switch
        {
            "RuntimeDefault" => new Cri.SecurityProfile { ProfileType = Cri.SecurityProfile.Types.ProfileType.RuntimeDefault },
            "Localhost" =>
                new Cri.SecurityProfile
                {
                    ProfileType = Cri.SecurityProfile.Types.ProfileType.Localhost,
                    LocalhostRef = ProfileFile(profiles, profile.LocalhostProfile),
                },
            _ => new Cri.SecurityProfile { ProfileType = Cri.SecurityProfile.Types.ProfileType.Unconfined },
        };
    }

    /// <summary>With <c>Strict</c>, the user does not get the groups that the image's /etc/group gives it.</summary>
    public static Cri.SupplementalGroupsPolicy GroupsPolicy(PodSecurityContext? pod) =>
        pod?.SupplementalGroupsPolicy == "Strict" ? Cri.SupplementalGroupsPolicy.Strict : Cri.SupplementalGroupsPolicy.Merge;

    /// <summary>The SELinux label of processes; null leaves it to the runtime.</summary>
    public static Cri.SELinuxOption? Labels(SELinuxOptions? options) => options is null ? null : new Cri.SELinuxOption
    {
        User = options.User ?? "",
        Role = options.Role ?? "",
        Type = options.Type ?? "",
        Level = options.Level ?? "",
    };

    private static Cri.SecurityProfile? AppArmor(AppArmorProfile? profile) => profile?.Type switch
    {
        null or "" => null,
        "RuntimeDefault" => new Cri.SecurityProfile { ProfileType = Cri.SecurityProfile.Types.ProfileType.RuntimeDefault },
        "Localhost" => new Cri.SecurityProfile
        {
            ProfileType = Cri.SecurityProfile.Types.ProfileType.Localhost,
            LocalhostRef = profile.LocalhostProfile ?? "",
        },
        _ => new Cri.SecurityProfile { ProfileType = Cri.SecurityProfile.Types.ProfileType.Unconfined },
    };

    // The runtime reads the whole file, so it must be one that the administrator put there.
    private static string ProfileFile(string profiles, string? name)
    {
        if (string.IsNullOrEmpty(name))
            throw new ContainerConfigException("localhostProfile must be set if seccompProfile type is Localhost.");
        if (Path.IsPathRooted(name)) throw new ContainerConfigException($"localhostProfile \"{name}\" must be a relative path");
        if (name.Split('/').Contains("..")) throw new ContainerConfigException($"localhostProfile \"{name}\" must not contain '..'");
        return Path.Combine(profiles, name);
    }

    private static void SetUser(Cri.LinuxContainerSecurityContext result, long? user, long? group, ImageUser image)
    {
        if (user is { } uid) result.RunAsUser = new Cri.Int64Value { Value = uid };
        else if (image.Uid is { } imageUid) result.RunAsUser = new Cri.Int64Value { Value = imageUid };
        else if (image.Username.Length > 0) result.RunAsUsername = image.Username;
        else result.RunAsUser = new Cri.Int64Value { Value = 0 }; // the runtime refuses a group without a user
        if (group is { } gid) result.RunAsGroup = new Cri.Int64Value { Value = gid };
    }

    private static void VerifyNonRoot(Pod pod, Container container, bool? nonRoot, long? user, ImageUser image)
    {
        if (nonRoot != true) return;
        var where = $"(pod: \"{pod.Name}_{pod.Namespace}({pod.Uid})\", container: {container.Name})";
        if (user == 0) throw new ContainerConfigException($"container's runAsUser breaks non-root policy {where}");
        if (user is not null) return;
        if (image.Uid == 0 || (image.Uid is null && image.Username.Length == 0))
            throw new ContainerConfigException($"container has runAsNonRoot and image will run as root {where}");
        // Runtimes keep only 32 bits of the ID, and may take -1 as "do not change the user".
        if (image.Uid is < 0 or > int.MaxValue)
            throw new ContainerConfigException($"container has runAsNonRoot and image has an invalid user id ({image.Uid}) {where}");
        if (image.Uid is null)
            throw new ContainerConfigException(
                $"container has runAsNonRoot and image has non-numeric user ({image.Username}), cannot verify user is non-root {where}");
    }

    private static Cri.Capability Capabilities(Capabilities? wanted)
    {
        var result = new Cri.Capability();
        result.AddCapabilities.AddRange(wanted?.Add ?? []);
        result.DropCapabilities.AddRange(wanted?.Drop ?? []);
        return result;
    }
}
