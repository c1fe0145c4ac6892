namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The kind of a plugin's result.</summary>
public enum PluginCode
{
    Success,

    /// <summary>An internal error. The pod is retried after its back-off.</summary>
    Error,

    /// <summary>The pod does not fit now. Evicting other pods could help.</summary>
    Unschedulable,

    /// <summary>The pod does not fit, and evicting other pods would not help.</summary>
    UnschedulableAndUnresolvable,

    /// <summary>For Permit: the pod has to wait before it is bound.</summary>
    Wait,

    /// <summary>The plugin does not apply to this pod, so its next step is skipped.</summary>
    Skip,
}

/// <summary>Tells apart the rejections of one plugin, for programs that give advice.</summary>
public enum RejectionKind
{
    Other,
    TooManyPods,
    /// <summary>The pod needs other pods nearby.</summary>
    PodAffinity,
    /// <summary>The node cannot reach a volume that is already bound.</summary>
    VolumeAffinity,
}

/// <summary>The result of a plugin, with reasons for the user. Only errors have an exception.</summary>
public sealed record PluginStatus(PluginCode Code, IReadOnlyList<string> Reasons, string Plugin = "", Exception? Fault = null)
{
    public static readonly PluginStatus Success = new(PluginCode.Success, []);
    public static readonly PluginStatus Skip = new(PluginCode.Skip, []);

    public RejectionKind Kind { get; init; }

    public bool IsSuccess => Code == PluginCode.Success;

    public bool IsSkip => Code == PluginCode.Skip;

    public bool IsRejected => Code is PluginCode.Unschedulable or PluginCode.UnschedulableAndUnresolvable;

    public string Message => string.Join(", ", Reasons);

    public static PluginStatus Unschedulable(params string[] reasons) => new(PluginCode.Unschedulable, reasons);

    public static PluginStatus Unresolvable(params string[] reasons) => new(PluginCode.UnschedulableAndUnresolvable, reasons);

    public static PluginStatus Error(string reason, Exception? fault = null) => new(PluginCode.Error, [reason], "", fault);

    /// <summary>Adds the plugin that returned the status. The message of an error also names it.</summary>
    public PluginStatus From(IPlugin plugin, string extensionPoint)
    {
        if (Code != PluginCode.Error) return this with { Plugin = plugin.Name };
        var origin = extensionPoint == "Filter" ? $"\"{plugin.Name}\" filter plugin" : $"{extensionPoint} plugin \"{plugin.Name}\"";
        return this with { Plugin = plugin.Name, Reasons = [$"running {origin}: {Message}"] };
    }
}
