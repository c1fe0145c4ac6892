using PluginRegistration.V1;

namespace MiniKube.Node.Kubelet.Model;

/// <summary>Takes the plugins of one type that announce themselves in <c>plugins_registry</c>. Thread-safe.</summary>
internal interface IPluginHandler
{
    /// <summary>As in <see cref="PluginInfo.Type"/>.</summary>
    string Type { get; }

    /// <param name="endpoint">The socket of the plugin's service, as a path of this node.</param>
    /// <returns>Is disposed when the plugin's registration socket is gone.</returns>
    /// <exception cref="PluginRefusedException">The plugin cannot be used.</exception>
    IDisposable Register(PluginInfo info, string endpoint);

    /// <summary>All plugins that were there when the kubelet started have been asked.</summary>
    void CompleteSearch();
}

/// <summary>The message is sent to the plugin.</summary>
public sealed class PluginRefusedException(string message) : Exception(message);
